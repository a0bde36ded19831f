---
# Carries what the test cluster has run to all production clusters. Read update.md first.
- name: Ask the test cluster
  hosts: test[0]
  become: true
  gather_facts: false
  tasks:
    - name: Read what it approves. This fails if its last rollout has failed
      ansible.builtin.command: pcmk-kpatch approve
      register: approved
      changed_when: false
      check_mode: false

- name: Give it to every production node
  hosts: production
  become: true
  gather_facts: false
  tasks:
    - name: Replace the approved file
      ansible.builtin.copy:
        content: "{{ hostvars[groups['test'][0]].approved.stdout }}\n"
        dest: /etc/pcmk-kpatch/approved
        owner: root
        group: root
        mode: "0644"
