using System.Reflection;

namespace PcmkKpatch.ToolTests.Vendors;

/// <summary>Puts a function between a port and its callers.</summary>
#pragma warning disable CA1852 // DispatchProxy derives a class from it.
internal class Port : DispatchProxy
#pragma warning restore CA1852
{
    private Func<MethodInfo, object?[], object?> _call = null!;

    /// <summary>Each of these functions replaces the method of its name.</summary>
    public static T With<T>(T port, params (string Name, Delegate Instead)[] methods) => Of<T>((method, arguments) =>
        methods.FirstOrDefault(one => one.Name == method.Name).Instead is { } instead
            ? Call(instead.Method, instead.Target, arguments)
            : Call(method, port, arguments));

    /// <summary>A question is asked once, until the answers are cleared. So a waiting node starts no tool.</summary>
    public static T Remembering<T>(T port, Func<Dictionary<string, object?>> readAnswers) => Of<T>((method, values) =>
    {
        if (!method.Name.StartsWith("Read", StringComparison.Ordinal) || values.Any(one => one is not string))
            return Call(method, port, values);
        var (answers, question) = (readAnswers(), $"{port!.GetHashCode()} {method} {string.Join(' ', values)}");
        return answers.TryGetValue(question, out var answer) ? answer : answers[question] = Call(method, port, values);
    });

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _call(targetMethod!, args ?? []);

    private static T Of<T>(Func<MethodInfo, object?[], object?> call)
    {
        var port = Create<T, Port>();
        ((Port)(object)port!)._call = call;
        return port;
    }

    private static object? Call(MethodInfo method, object? target, object?[] arguments) =>
        method.Invoke(target, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
}
