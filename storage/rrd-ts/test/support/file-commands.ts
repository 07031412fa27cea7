export const COMMANDS = [
  "info x.rrd",
  "last x.rrd",
  "lastupdate x.rrd",
  "first x.rrd",
  "fetch x.rrd AVERAGE -s 999999960 -e 1000000305",
  "update x.rrd 1000000500:1",
  "resize x.rrd 0 GROW 1",
  "tune x.rrd -h a:5",
  "dump x.rrd",
];
