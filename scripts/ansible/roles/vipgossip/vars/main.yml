# SPDX-License-Identifier: MIT
---
__vipgossip_install: "{{ __vipgossip_fits | default('deb') if __vipgossip_chooses
  else vipgossip_install }}"
__vipgossip_chooses: "{{ vipgossip_install == 'deb' and vipgossip_release is defined
  and not vipgossip_deb | default('') }}"
__vipgossip_portable: "{{ __vipgossip_install in ['tarball', 'rpm'] }}"
# The tarball and the .rpm have fixed places.
__vipgossip_prefix: "{{ {'tarball': '/usr/local', 'rpm': '/usr'}.get(__vipgossip_install,
  vipgossip_prefix) }}"
__vipgossip_daemon: "{{ __vipgossip_prefix }}/sbin/vipgossipd"
__vipgossip_tool: "{{ __vipgossip_prefix }}/bin/vipgossip"
__vipgossip_directory: /etc/vipgossip
# The key's file on the controller. At the default path it is hidden, unless it exists there.
__vipgossip_key_name: "vipgossip-{{ vipgossip_cluster }}.key"
__vipgossip_key_path: "{{ inventory_dir ~ '/.' ~ __vipgossip_key_name
  if vipgossip_key_path == inventory_dir | default('') ~ '/' ~ __vipgossip_key_name
  and vipgossip_key_path is not file else vipgossip_key_path }}"
__vipgossip_polkit: /etc/polkit-1/rules.d/50-vipgossip.rules
__vipgossip_units: "{{ __vipgossip_sections | selectattr('service', 'defined')
  | map(attribute='service') | flatten | unique | sort }}"
__vipgossip_port: "{{ vipgossip_options.port | default(7112) }}"
__vipgossip_socket: "{{ vipgossip_options.control_socket
  | default('/run/vipgossip/control.sock') }}"
__vipgossip_ask: ["{{ __vipgossip_tool }}", --socket, "{{ __vipgossip_socket }}"]
# Without a node that is being removed.
# In the order of the inventory. The filter `difference` loses it, so that the file of the daemon
# would be another one each time.
__vipgossip_members: "{{ groups[vipgossip_group]
  | reject('equalto', vipgossip_without | default('')) | list }}"
__vipgossip_sections: "{{ vipgossip_vips | default([]) + vipgossip_pools }}"
__vipgossip_votes: "{{ __vipgossip_sections | selectattr('mode', 'defined')
  | selectattr('mode', 'equalto', 'quorum') | length > 0 }}"
__vipgossip_key_form: "^[A-Za-z0-9+/]{43}=$"
# The key in the file __vipgossip_path. There is no file with a key from a vault, and check mode
# creates none. Ansible 2.14 evaluates this variable even where its value is not used.
__vipgossip_key_in_file: "{{ '' if vipgossip_key | default('') or ansible_check_mode
  and not query('ansible.builtin.first_found', [__vipgossip_path], skip=true)
  else lookup('ansible.builtin.file', __vipgossip_path,
  errors='ignore' if ansible_check_mode else 'strict') or '' }}"
__vipgossip_retries: "{{ [1, vipgossip_wait | int] | max }}"
__vipgossip_deb: "{{ vipgossip_deb | default(__vipgossip_artifact | default(''), true)
  | default(lookup('ansible.builtin.pipe', 'ls -t ' ~ (vipgossip_source | quote)
  ~ '/build-deb/vipgossip_*.deb 2>/dev/null | head -n 1'), true) }}"
__vipgossip_host_source: /usr/local/src/vipgossip
__vipgossip_package: /var/cache/vipgossip/package.deb
__vipgossip_local: "{{ vipgossip_archive if vipgossip_install == 'archive'
  else vipgossip_source ~ '/build-ansible/' ~ vipgossip_install ~ '.tar.gz' }}"
# The nodes whose addresses this run writes. In an open cluster, a file lists only its own node.
__vipgossip_listed_nodes: "{{ ansible_play_batch if vipgossip_open | default(false) | bool
  else __vipgossip_members }}"
__vipgossip_given_addresses: >-
  {%- set given = {} -%}
  {%- for name in __vipgossip_listed_nodes -%}
  {%- set _ = given.update({name: hostvars[name].vipgossip_address
  | default(hostvars[name].ansible_host) | default(name)}) -%}
  {%- endfor -%}
  {{ given }}
# The nodes whose address the role has to find. A loopback address in ansible_host, as for a
# forwarded port, is of no use in the file of another node.
__vipgossip_wanted_addresses: >-
  {%- set wanted = [] -%}
  {%- set is_shared = not vipgossip_open | default(false) | bool
  and __vipgossip_members | length > 1 -%}
  {%- for name, given in __vipgossip_given_addresses.items()
  if hostvars[name].vipgossip_address is not defined
  and (given | string is not search(__vipgossip_address_form)
  or is_shared and given | string is match('127[.]|::1$')) -%}
  {%- set _ = wanted.append(name) -%}
  {%- endfor -%}
  {{ wanted }}
__vipgossip_address_form: "^([0-9]+[.]){3}[0-9]+$|:"
# For from-keepalived.yml: the command that runs a script from standard input on a host, and the
# scripts. Without -I, Python would import modules from the login folder, and run them as root.
__vipgossip_python: ["{{ ansible_facts.python.executable }}", -I, "-"]
__vipgossip_watcher: |
  {{ lookup('ansible.builtin.file', role_path ~ '/files/systemd_units.py') }}
  {{ lookup('ansible.builtin.file', role_path ~ '/files/watch_service.py')
  | regex_replace(__vipgossip_shared_import, '') }}
__vipgossip_restorer: |
  {{ lookup('ansible.builtin.file', role_path ~ '/files/systemd_units.py') }}
  {{ lookup('ansible.builtin.file', role_path ~ '/files/restore_units.py')
  | regex_replace(__vipgossip_shared_import, '') }}
__vipgossip_shared_import: "from systemd_units import [(][^)]*[)]"
# What the restorer and most of the watcher's steps need. A short vipgossip_wait must not condemn a
# slow service.
__vipgossip_watched:
  tool: "{{ __vipgossip_ask }}"
  addresses: "{{ __vipgossip_old_has }}"
  own: "{{ __vipgossip_snapshot.stdout | default('{}', true) | from_json }}"
  seconds: "{{ [60, vipgossip_wait | int] | max }}"
# What `vipgossip import --json` says about this host's keepalived; {} if it has not answered.
__vipgossip_answer: "{{ (__vipgossip_imported.stdout | default('{}', true) | from_json).keepalived
  | default({}) }}"
# The keepalived daemons that may take a VIP, and that a stop of keepalived.service would not end.
__vipgossip_outsiders: >-
  {%- set vips = __vipgossip_addresses + __vipgossip_canonical.stdout_lines | default([]) -%}
  {%- set found = [] -%}
  {%- for daemon in __vipgossip_answer.daemons | default([])
  if (daemon.outlives_unit or __vipgossip_answer.unit != 'keepalived.service')
  and (daemon.addresses is none or daemon.addresses | intersect(vips) | length > 0) -%}
  {%- set _ = found.append(daemon) -%}
  {%- endfor -%}
  {{ found }}
