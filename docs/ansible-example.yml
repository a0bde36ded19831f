---
# A new cluster with pcmk-kpatch, through the role ha_cluster. Read install.md first.
# It needs a group "cluster", and the password of hacluster in vault_hacluster_password.
#   ansible-playbook -i inventory ansible-example.yml [-e kpatch_allow_rollout=true]
# It stops if a node is being patched or parked, if the rollout is halted, or if that is unknown. It runs the role, sets
# your holds again, and runs "check". Do not put kpatch_allow_rollout into the inventory: each run would allow a rollout.
# The role deletes all resources and settings of the cluster that its variables do not name.
# For an existing cluster, add the lines about kpatch to the variables that you have.
- name: Configure the cluster
  hosts: cluster
  become: true
  any_errors_fatal: true
  vars:
    ha_cluster_cluster_name: my-cluster
    ha_cluster_hacluster_password: "{{ vault_hacluster_password }}"
    ha_cluster_extra_packages:
      - pcmk-kpatch
    ha_cluster_resource_primitives:
      - id: fence1
        agent: stonith:fence_xvm
      - id: kpatch
        agent: ocf:pcmk:kpatch
        instance_attrs:
          - attrs:
              - name: window
                value: Sat,Sun 22:00-04:00
    ha_cluster_resource_clones:
      - resource_id: kpatch

  pre_tasks:
    - name: Read the state of the rollout, unless the cluster or pcmk-kpatch is new
      ansible.builtin.shell: |
        [ -e /etc/corosync/corosync.conf ] && [ -x /usr/sbin/pcmk-kpatch ] || exit 0
        /usr/sbin/pcmk-kpatch status --json
      register: kpatch_status
      changed_when: false
      failed_when: kpatch_status.rc not in [0, 2]  # 2: you must act
      check_mode: false

    - name: Let no run start while the role works, and read the state again
      vars:
        # If you have set a hold of all nodes, it does the same, and another one is refused.
        held: >-
          {{ (kpatch_status.stdout | from_json).holds | rejectattr('node')
          | rejectattr('reason', 'equalto', 'role ha_cluster') | list | length > 0 }}
      ansible.builtin.shell: |
        set -e
        {% if not held | bool %}
        pcmk-kpatch hold --all --until 2h --reason 'role ha_cluster' >/dev/null
        {% endif %}
        pcmk-kpatch status --json
      register: kpatch_now
      changed_when: true
      failed_when: kpatch_now.rc not in [0, 2]
      when: kpatch_status.stdout | length > 0

    - name: Stop if a run is under way or the rollout is halted
      vars:
        # With --check, the task above does not run.
        kpatch: "{{ kpatch_now.stdout | default(kpatch_status.stdout, true) | from_json }}"
      ansible.builtin.assert:
        that: kpatch.token.state in ['free', 'absent']
        fail_msg: >-
          The role would delete the state of the rollout ({{ kpatch.summary }}).
          Wait for the run, or do what pcmk-kpatch status says. Then run the playbook again.
      when: kpatch_status.stdout | length > 0

  tasks:
    - name: Run the role
      ansible.builtin.include_role:
        name: fedora.linux_system_roles.ha_cluster  # RHEL: redhat.rhel_system_roles.ha_cluster

- name: Check the cluster and allow the rollout
  hosts: cluster[0]
  become: true
  vars:
    # To allow it: ansible-playbook -e kpatch_allow_rollout=true
    kpatch_allow_rollout: false
    # The holds before the role ran. New nodes do not know them.
    kpatch_holds: >-
      {{ groups['cluster'] | map('extract', hostvars)
      | map(attribute='kpatch_status.stdout', default='') | select
      | map('from_json') | map(attribute='holds') | first | default([])
      | rejectattr('reason', 'equalto', 'role ha_cluster') }}
  tasks:
    - name: Set the holds again that the role has deleted
      ansible.builtin.shell: |
        set -e
        {% for hold in kpatch_holds %}
        pcmk-kpatch hold {{ (hold.node or '--all') | quote }} \
          {{ '--until ' ~ hold.until | quote if hold.until else '' }} \
          {{ '--reason ' ~ hold.reason | quote if hold.reason else '' }}
        {% endfor %}
      changed_when: true
      when: kpatch_holds | list | length > 0

    - name: Wait until the cluster has started its resources
      ansible.builtin.command: crm_resource --wait --timeout=300
      changed_when: false

    - name: Check whether the cluster is ready for a rollout
      ansible.builtin.command: pcmk-kpatch check
      register: kpatch_check
      changed_when: false
      failed_when: false

    - name: Stop if it is not ready
      ansible.builtin.assert:
        that: kpatch_check.rc == 0
        fail_msg: "{{ kpatch_check.stdout_lines or kpatch_check.msg }}"

    - name: Allow the rollout
      ansible.builtin.command: pcmk-kpatch resume
      changed_when: true
      when: kpatch_allow_rollout | bool

    - name: Say what is left to do
      ansible.builtin.debug:
        msg: "No node is patched until you type on one node: pcmk-kpatch resume"
      when: not kpatch_allow_rollout | bool
