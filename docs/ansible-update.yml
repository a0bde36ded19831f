---
# Updates many clusters, a few at a time, and stops at the first failure. Read update.md first.
# It needs a group "clusters" with one node of each cluster.
#   ansible-playbook -i inventory ansible-update.yml [-e at_a_time=1] [-e update_options=--security]
- name: Update the clusters
  hosts: clusters
  become: true
  gather_facts: false
  serial: "{{ at_a_time | default(5) }}"
  max_fail_percentage: 0
  vars:
    update: pcmk-kpatch update --yes --wait --json {{ update_options | default('') }}
  tasks:
    - name: Request the update, and wait for it
      ansible.builtin.command: "{{ update }}"
      register: first
      changed_when: false
      failed_when: false
      ignore_unreachable: true

    - name: Wait until this node is back, if its own reboot has ended the command
      ansible.builtin.wait_for_connection:
        delay: 10
        timeout: 3600
      when: first.rc | default(-1) not in [0, 1, 2]

    - name: Repeat the command, which only waits for the same update
      ansible.builtin.command: "{{ update }}"
      register: second
      changed_when: false
      failed_when: false
      when: first.rc | default(-1) not in [0, 1, 2]

    - name: Show the result
      vars:
        last: "{{ first if second is skipped else second }}"
        answer: "{{ (last.stdout or '{}') | from_json }}"
      ansible.builtin.debug:
        msg: "{{ answer.summary | default(last.stderr) }}. To do: {{ answer.what_to_do | default('nothing', true) }}"
      changed_when: answer.result | default('') == 'updated'
      failed_when: last.rc != 0
