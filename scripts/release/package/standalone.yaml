# The package found no Ganglia, so this machine monitors itself. /usr/share/doc/grate/deploy/grate.yaml shows all settings.
# After a change: grate check /etc/grate/grate.yaml && systemctl reload grate-collector
sources:
  - { name: self, type: sensor, cluster: local }
  # To monitor a cluster, add any of its gmonds or gmetads, and use the trigger pack "cluster" below.
  # - { name: cluster, type: ganglia-xml, address: "10.0.0.1:8649" }
trigger-packs: [machine]

# Without a receiver, alerts appear only in the web interface. After a reload, test it with: grate notify-test ops
# receivers:
#   ops: { type: email, smtp: "smtp://mail.example.org:25", from: grate@example.org, to: [root@example.org] }
