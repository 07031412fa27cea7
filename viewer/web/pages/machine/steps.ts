/** Starter configurations, each of which is a complete file. */

const SENSOR_CONFIG = `sources:
  - { name: self, type: sensor, cluster: local,
      every: 2s, each-core: true }
trigger-packs: [machine]`;

export const CLUSTER_CONFIG = `sources:
  - { name: khab, type: ganglia-xml,
      address: "10.0.0.1:8649" }
trigger-packs: [cluster]`;

export const MAIL_CONFIG = `${SENSOR_CONFIG}
receivers:
  ops: { type: email, smtp: "smtp://mail:25",
         from: grate@lab.example,
         to: [root@lab.example] }`;

export const START_WITH_CONFIG_COMMAND = "grate start -c grate.yaml";
export const START_PUBLIC_COMMAND = "grate start --listen 0.0.0.0:8660";
