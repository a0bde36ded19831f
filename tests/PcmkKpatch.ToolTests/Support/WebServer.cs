using System.Net;
using System.Net.Sockets;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>Serves the folders of the tests over HTTP. dnf never deletes the files of a local repository.</summary>
internal static class WebServer
{
    private static readonly Lazy<string> s_root = new(Start);

    /// <summary>The URL of a path in a <see cref="TempFolder"/>.</summary>
    public static string UrlOf(string path) => s_root.Value + path;

    private static string Start()
    {
        using var probe = new TcpListener(IPAddress.Loopback, 0);
        probe.Start();
        var root = $"http://{probe.LocalEndpoint}";
        probe.Stop();
        var listener = new HttpListener { Prefixes = { $"{root}/srv/" } };
        listener.Start();
        new Thread(() => Serve(listener)) { IsBackground = true }.Start();
        return root;
    }

    private static void Serve(HttpListener listener)
    {
        while (true)
        {
            var context = listener.GetContext();
            var path = Uri.UnescapeDataString(context.Request.Url!.AbsolutePath);
            var isThere = path.StartsWith("/srv/pcmk-kpatch-test-", StringComparison.Ordinal) && File.Exists(path);
            context.Response.StatusCode = isThere ? 200 : 404;
            context.Response.Close(isThere ? File.ReadAllBytes(path) : [], willBlock: false);
        }
    }
}
