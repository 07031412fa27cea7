# Configuration of Grate, for the collector and the viewer.
#
#   grate check grate.yaml            reports every error with its line and column
#   grate check --print grate.yaml    prints all settings in use, including defaults
#   systemctl reload grate-collector  applies changes; a file with errors is rejected
#
# Settings can also be in conf.d/*.yaml next to this file. Sections are merged, lists are
# appended, and setting a value twice is an error. Durations: 15s, 10m, 1h30m, 7d.

# --- sources ------------------------------------------------------------------
sources:
  # A running gmond or gmetad, which needs no changes. Given a list of addresses,
  # Grate prefers the first, and falls back to the others in order if it fails.
  - name: local
    type: ganglia-xml
    address: 127.0.0.1:8649
    # The only clusters that this source may report. Without this line, it may report those in its first
    # document, and later new ones that no other source has. If two sources report the same cluster from
    # the start, the newest value of each host counts, so whoever takes over one of the gmonds can hide or
    # raise alerts for the other's hosts. "grate status" lists such clusters. To prevent it, name the
    # clusters of each source; two gmonds of one cluster may both name it.
    # clusters: [khab]
    # The full names of all hosts. Commands, pools and "grate pick" use only these and a scheduler's nodes.
    # expected: "node[01-40],login[1-2]"
    every: 15s

  # Listens to the multicast channel and sees values as soon as they are sent. Metadata
  # comes from the gmond; nothing is ever sent to the channel.
  # - name: khab-live
  #   type: ganglia-udp
  #   cluster: khab
  #   listen: 239.2.11.71:8649
  #   interface: eth0
  #   metadata-from: 10.0.0.1:8649
  #   # If grate-sensor runs instead of gmond, accept only packets that root sent about its own host.
  #   # require-privileged-port: true
  #   # Hosts that may still send packets about other hosts.
  #   # relays: [10.0.0.5]

  # Measures this machine without Ganglia: gmond's metrics, temperatures and file systems. GPUs, jobs, network
  # links, memory errors and CPU clocks need grate-sensor.
  # - name: self
  #   type: sensor
  #   cluster: servers
  #   every: 15s
  #   each-core: true

  # Prometheus exporters. Their metrics are added to those from Ganglia on the same hosts.
  # - name: nodes
  #   type: openmetrics
  #   cluster: khab
  #   targets: "node[01-40]:9100"
  #   # For exporters with a password, and certificates from your own CA:
  #   # basic-auth: { user: grate, password: { file: /run/credentials/grate-collector.service/exporters } }
  #   # ca: /etc/grate/exporters-ca.pem
  # - name: bmc
  #   type: openmetrics
  #   cluster: khab
  #   url: "http://gateway:9290/ipmi?target={{ host }}-bmc"
  #   hosts: "node[01-40]"
  #   every: 1m

# --- memory and history -------------------------------------------------------
# How much recent history stays in memory (it is on disk too). Without storage, this is the
# whole history, and the default is 1h.
# window: 10m
# The maximum memory for the window. Above half of this, history is moved to storage early.
# window-memory: 256M
# The maximum number of current values: hosts x metrics of each cluster, summed over all
# clusters, at about 50 bytes each. Further hosts and metrics are rejected, which "grate status" reports.
# limits:
#   cells: 3000000
#   # Limits for a single query from Grafana or a chart. Larger queries are rejected, and the error says what to change.
#   queries: { series: 50000, samples: 7000000, steps: 11000, time: 30s }
# How often history is moved from memory to storage.
spill-every: 10m
# Hosts and clusters are removed when their sources have not listed them for this long.
# A host's DMAX may remove it earlier.
forget-after: 7d
# Hosts that fall silent get an empty UDP datagram to the closed port 33434. If they refuse it, they are
# running, and only their gmond has stopped.
# ask-silent-hosts: true
# At most this much data is lost in a power cut. A crash of Grate alone loses nothing.
sync: 1s

# How long a scheduler's jobs are kept, including their users. 0 keeps none.
# jobs: { keep: 90d }

storage:
  # Grate reads history from gmetad's RRD files, and can update them for ganglia-web and scripts.
  # Use "read" while gmetad is running. To replace gmetad: grate rrd takeover /var/lib/ganglia/rrds
  # rrd:
  #   dir: /var/lib/ganglia/rrds
  #   mode: read
  #   # How often "mode: write" updates the files, ten minutes by default. Set this if ganglia-web shows them.
  #   # Updates every minute cost 0.5 to 0.85 of gmetad's CPU time and disk writes; the default costs about a tenth.
  #   # every: 1m
  # VictoriaMetrics, Prometheus, Mimir or Thanos. Grate writes to it, and reads older history from it.
  # remote:
  #   write: http://victoria.example.org:8428/api/v1/write
  #   query: http://victoria.example.org:8428
  # Ganglia's XML documents, for example to send someone a recording of an incident. A source of
  # type ganglia-files replays them.
  # xml:
  #   every: 15s
  #   keep: 7d
  sqlite:
    # Older history is deleted. By default everything is kept.
    # keep: 400d
    # Above this size, the oldest history is deleted too.
    # size-limit: 20G
    # Relative to the state directory, which must not be on a network file system.
    file: history.db

# Backups made by the collector, including the configuration. "grate restore --from DIRECTORY" restores one.
# The path is relative to the state directory. For another disk, see docs/admin/backup.md.
# backup: { at: "0 3 * * *", to: backups, keep: 14 }

# DNS names that point to the hosts with the most free capacity. They need nsupdate, and a key from tsig-keygen.
# pools:
#   - name: login.cluster.example
#     hosts: "login*"
#     best: 2
#     server: 10.0.0.53
#     key: { file: /run/credentials/grate-collector.service/pool.key }

# --- ports --------------------------------------------------------------------
serve:
  # Sends the whole XML on connect, like gmetad's port 8651. ganglia-web can use it.
  dump: 127.0.0.1:8661
  # Responds to one-line requests with XML, like gmetad's port 8652. The viewer uses it too.
  query: 127.0.0.1:8662
  # Health and metrics over HTTP. Local commands and viewers use a Unix socket instead. Any
  # address other than loopback requires tls (below).
  control: 127.0.0.1:8663
  # Other machines that may use dump and query. These ports must then listen on
  # an address other than loopback.
  # allow: [10.0.0.0/16]
  # Requires TLS from other machines, with a client certificate signed by "ca". The key
  # should be readable only by the service.
  # tls:
  #   cert: /etc/grate/server.pem
  #   key: /etc/grate/server.key
  #   ca: /etc/grate/ca.pem
  # The grid's name and the URL of its web front-end in the XML, like gmetad's gridname
  # and authority.
  # grid: unspecified
  # authority: http://monitor.example.org/ganglia/

viewer:
  # If others share the network, put a reverse proxy with HTTPS in front of the pages, and
  # add its host name here.
  # names: [monitor.example.org]
  # Hides each host's processes and logged-in users from everybody. Otherwise people see them
  # for the users whose jobs they may see.
  # processes: false
  # For a collector on another machine.
  # tls: { cert: /etc/grate/viewer.pem, key: /etc/grate/viewer.key, ca: /etc/grate/ca.pem }
  listen: 127.0.0.1:8660

# --- people -------------------------------------------------------------------
# Everybody who can open the pages may read them. "grate sign-in" on this machine prints a
# link that signs you in as an admin. For other people, list user names, or groups prefixed with %.
# access:
#   admins: [root, "%hpc-admin"]
#   operators: ["%hpc-support"]   # acknowledge, silence, write notes, run commands
#   users: ["*"]                  # everybody who can sign in
#   anonymous: read               # or none
#   jobs: own                     # whose jobs users see with names: own, account or all
# A proxy that signs people in sends their names in headers, and the secret as X-Grate-Proxy.
# proxy:
#   secret: { file: /run/credentials/grate-collector.service/proxy-secret }
#   user: X-Remote-User
#   groups: X-Remote-Groups       # only if the proxy sets it; by default, the account's groups on this machine
# Passwords of the cluster, checked by saslauthd. See docs/admin/sign-in.md.
# pam: /run/saslauthd/mux
# Users on login nodes sign in with munge, if it runs here. To disable that:
# munge: false

# --- notifications ------------------------------------------------------------
# Dead hosts, dead clusters and failing sources always raise alerts. Critical alerts
# are sent at once, warnings once a week.
# receivers:
#   ops:
#     type: email
#     smtp: smtp://mail.example.org:25
#     from: grate@example.org
#     to: [root@example.org]
#     # The name in EHLO, for mail servers that require a resolvable one.
#     helo: monitor.example.org
#     # user: grate
#     # password: { file: /run/credentials/grate-collector.service/smtp-password }
#   # Through this machine's mail system.
#   local: { type: sendmail, from: grate@example.org, to: [root@example.org] }
#   # A bot keeps one message for each incident up to date. An incoming Slack or Mattermost webhook
#   # needs only a "url", but posts a new message each time.
#   chat: { type: slack, channel: C0123456789, token: { file: /run/credentials/grate-collector.service/slack-token } }
#   team:
#     type: mattermost
#     url: https://chat.example.org
#     channel: 4xp9fdt77pncbef59f4k1qe83o
#     token: { file: /run/credentials/grate-collector.service/mattermost-token }
#   room:
#     type: matrix
#     url: https://matrix.example.org
#     room: "!abcdef:example.org"
#     token: { file: /run/credentials/grate-collector.service/matrix-token }
#   # Prometheus's Alertmanager, which groups and routes by its own rules.
#   alertmanager: { type: alertmanager, url: "http://alertmanager:9093" }
#   log: { type: syslog, server: "udp://loghost.example.org:514" }
#   # Sends JSON to a URL or to your own program. For phones (ntfy, Pushover), PagerDuty and Teams, see receivers/.
#   # For a machine, `pacing: false` sends every start and end of an alert at once.
#   hook: { type: webhook, url: "https://example.org/hook", pacing: false }
#   sms: { type: program, run: [/usr/local/bin/send-sms, "+49301234567"] }
#   # The person on duty, from a calendar whose event titles are names of receivers.
#   night: { type: duty, calendar: /etc/grate/oncall.ics, fallback: ops }

# notifications:
#   timezone: Europe/Berlin
#   # The URL of the web pages, for links in notifications.
#   link: https://monitor.example.org
#   quiet-hours: { at: "0 22 * * *", for: 8h }
# Who is notified, unless the trigger has "notify". The first match decides.
# routes:
#   - { match: { cluster: "lab*" }, notify: [local] }
#   # Notifies more people if nobody acknowledges the alert.
#   - { match: { severity: critical }, notify: [night], escalate: [{ after: 15m, notify: [ops] }] }
# Links to other systems on pages and in notifications, with the host and the time.
# links:
#   Logs: https://logs.example.org/search?host={{host}}&from={{from}}&to={{to}}
#   Inventory: https://inventory.example.org/hosts/{{host}}
# Hosts that are absent on purpose. Nobody is notified about them, except for the faults of drained hosts.
# planned-absence:
#   - { command: [/usr/bin/sinfo, --noheader, "--states=drained,maint,powered_down", "--format=%N %T"] }
# Requested every minute while Grate works, so that an external service notices if it stops.
# watchdog: https://hc.example.org/4f1c

# Programs that triggers and people can start, without a shell and on this machine only. Values inserted
# for {{...}} may contain only letters, digits, dots, dashes and underscores.
# commands:
#   drain:
#     # Operators can run it on hosts of their choice: on the pages, or with "grate run drain node07 --why TEXT".
#     # Use "admins" to restrict it further. Without this line, only triggers run it.
#     by-hand: operators
#     # Shown to the user before the command runs.
#     description: Lets running jobs finish but prevents new jobs from starting.
#     # Slurm shows a person's reason and name, or the trigger. The collector's user must be an administrator in Slurm;
#     # otherwise see docs/admin/schedulers.md.
#     run:
#       - /bin/sh
#       - -c
#       - 'exec scontrol update NodeName="$GRATE_NODE" State=DRAIN Reason="grate: ${GRATE_REASON:-$GRATE_TRIGGER}${GRATE_USER:+ ($GRATE_USER)}"'
#     # Runs when the alert has cleared, or the person undoes it.
#     undo: [/usr/bin/scontrol, update, "NodeName={{node}}", State=RESUME]
#     # Runs before both, so that nodes that someone else drained or resumed are left alone. Exit code 0 means
#     # go ahead, 1 means skip the node, and any other code means that the check failed.
#     only-if:
#       - /bin/sh
#       - -c
#       - |
#         reason=$(sinfo --noheader --nodes="$GRATE_NODE" --format=%E) || exit 2
#         case $GRATE_STEP:$reason in run:none | run:grate:* | undo:grate:*) exit 0 ;; *:) exit 2 ;; *) exit 1 ;; esac
#     hosts: "node*"
#     # Only records what it would run. Start with this.
#     dry-run: true
#   # This also works for nodes that were drained without Grate.
#   resume:
#     by-hand: operators
#     description: Allows jobs to start on the host again.
#     run: [/usr/bin/scontrol, update, "NodeName={{node}}", State=RESUME]
#     ends: [drain]
#     only-if:
#       - /bin/sh
#       - -c
#       - |
#         state=$(sinfo --noheader --nodes="$GRATE_NODE" --states=drain,down --format=%T) || exit 2
#         test -n "$state" || { echo "it is in service"; exit 1; }
#   # Slurm needs a RebootProgram.
#   reboot:
#     by-hand: operators
#     description: Waits until the running jobs have finished.
#     run: [/usr/bin/scontrol, reboot, ASAP, nextstate=RESUME, "{{node}}"]
#     ends: [drain]
# How many hosts triggers may drain at the same time, 5 by default. Beyond that the command does not run, and Grate
# notifies you: if many hosts fail at once, they probably have a common cause.
# resources:
#   drain: 2%

# Triggers for hot CPUs, hung file systems, full disks, unstable hosts, and nodes that swap or idle.
# docs/alerting/built-in.md lists them. Busy CPUs and full memory are normal in a cluster and raise no alerts.
trigger-packs: [cluster]
# Head, login and storage hosts. A critical alert fires if one is down or its disk fills up.
infra: "head*,login*,nfs*"

triggers:
  # To change or disable a built-in trigger, use its name.
  - { name: runaway-load, for: 2h }
  # - { name: idle-node, enabled: false }

  # Triggers of your own. Conditions are PromQL.
  # - name: rack-too-hot
  #   when: avg by (rack) (cpu_temp) > 75
  #   for: 10m
  #   severity: critical
  #   description: "{{ value }} degrees in rack {{ rack }}: is its door open?"

  # Stock gmond does not send cpu_temp. A source of type sensor does, and gmetric can.
  # - name: cpu-too-hot
  #   limits: { "gpu[01-40]": 95, default: 90 }
  #   notify: [ops]
  #   run: [drain]

# Files with lists of triggers, or Prometheus rule files. Patterns are relative to this file.
# To set the receivers of whole files: { path: "rules/*.yml", notify: [ops] }
# trigger-files: ["triggers/*.yaml"]
