/**
 * A cluster head node that users can sign in to, with accounts, munge, saslauthd, nginx, and Grate's services running
 * as dedicated users. Everything is installed by running the commands in deploy/.
 */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { findProgram } from "../../setup/peers.mjs";
import { eventually } from "../../support/rig/eventually.js";
import { type Machine, startMachine } from "../../support/rig/machine.js";

const ROOT = resolve(import.meta.dirname, "../../..");

export const PEERS = ["munged", "saslauthd", "nginx", "faketime", "openssl", "curl", "chromium-headless-shell"];

/** User IDs of the services, as systemd would assign them. */
export const COLLECTOR = 61_001;
export const VIEWER = 61_002;
export const EVA = 4_711;

/** A non-loopback address, so that the collector treats clients connecting from it as remote. */
export const ADDRESS = "10.9.9.1";

/** The configuration of a viewer on another machine. */
const REMOTE = `
viewer:
  listen: 127.0.0.1:8670
  collector: grate.example.org:8662
  control: grate.example.org:8663
  tls: { cert: web.example.org.pem, key: /run/credentials/remote/tls.key, ca: machines.pem }
`;

const PAM = `
auth [success=1 default=ignore] pam_succeed_if.so quiet user != slow
auth requisite pam_exec.so /bin/sleep 60
@include common-auth
@include common-account
`;

const CONFIG = `
sources: [{ name: self, type: sensor, cluster: servers }]
serve:
  query: 0.0.0.0:8662
  control: 0.0.0.0:8663
  allow: [${ADDRESS}]
  tls: { cert: grate.example.org.pem, key: /run/credentials/collector/tls.key, ca: machines.pem }
viewer: { names: [grate.example.org] }
access: { admins: [root], operators: ["%hpc-support"] }
pam: /run/saslauthd/mux
proxy: { secret: { file: /run/credentials/collector/proxy-secret } }
`;

/**
 * Sets up the machine with its own /etc, /run and shared memory (where faketime leaves files). Grate is installed in
 * /opt, because other users may not have access to the checkout directory.
 */
const SETUP = `
ip link set lo up
ip address add ${ADDRESS}/32 dev lo
for dir in /opt /run /var/log /dev/shm; do mount -t tmpfs none $dir; done
mkdir /opt/grate /var/log/nginx
mount --bind ${ROOT} /opt/grate
touch /opt/node
mount --bind ${process.execPath} /opt/node
cp -a /etc /run/etc
mount --bind /run/etc /etc
echo '${ADDRESS} grate.example.org' >> /etc/hosts
for user in eva:${EVA} slow:4713; do
  echo "\${user%:*}:x:\${user#*:}:\${user#*:}::/:/bin/false" >> /etc/passwd
  echo "\${user%:*}:$(openssl passwd -6 secret):::::::" >> /etc/shadow
done
echo 'hpc-support:x:4712:eva' >> /etc/group
mkdir -p /run/munge /run/saslauthd /run/credentials/collector /run/credentials/viewer /run/credentials/remote /etc/grate
install -d -o ${COLLECTOR} -m 700 /run/state
install -d -o ${COLLECTOR} -g ${COLLECTOR} -m 750 /run/grate-collector
install -d -o ${VIEWER} -m 700 /run/grate-viewer
chgrp sasl /run/saslauthd
chmod 710 /run/saslauthd
head -c 128 /dev/urandom > /run/munge.key
chmod 400 /run/munge.key
cat > /etc/pam.d/grate << 'END'${PAM}END
cat > /etc/grate/grate.yaml << 'END'${CONFIG}END
cat > /etc/grate/remote.yaml << 'END'${REMOTE}END
`;

export interface HeadNode extends Machine {
  /**
   * Runs curl on the node, and returns the status and body.
   * @param options curl's options, quoted for a shell
   */
  curl(options: string): Promise<{ readonly status: number; readonly body: string }>;
}

/** Sets up a head node and starts all its services. Stops the machine if any service fails to start. */
export async function startHeadNode(): Promise<HeadNode> {
  const machine = await startMachine(SETUP);
  try {
    return await startServices(machine);
  } catch (error) {
    await machine.stop();
    throw error;
  }
}

async function startServices(machine: Machine): Promise<HeadNode> {
  /** Starts a service as systemd would, with its own files in /run/credentials. */
  const startService = (name: string, user: number, groups: readonly string[], config: string) => {
    const ids = [`--reuid=${user}`, `--regid=${groups[0]}`, `--groups=${groups.join()}`];
    const environment = ["env", `CREDENTIALS_DIRECTORY=/run/credentials/${name}`, "STATE_DIRECTORY=/run/state"];
    const program = ["/opt/node", "/opt/grate/dist/cli/grate.js", name === "collector" ? name : "viewer"];
    return machine.start("setpriv", [...ids, ...environment, ...program, "-c", config]);
  };
  const startDaemon = (program: string, args: string) =>
    machine.start(findProgram(program) ?? program, args.split(" "));
  const formatMungedArgs = (name: string) =>
    `--foreground --force --key-file=/run/munge.key --pid-file=/run/${name}.pid --log-file=/run/${name}.log --seed-file=/run/${name}.seed --socket=/run/munge/${name}`;
  startDaemon("munged", formatMungedArgs("munge.socket.2"));
  // This munged instance issues credentials that are already ten minutes old.
  startDaemon("faketime", `-f -10m ${findProgram("munged")} ${formatMungedArgs("late")}`);
  startDaemon("saslauthd", "-d -a pam -m /run/saslauthd -n 5");

  const [authorities = "", ofMachine = "", ofPerson = ""] = readCommands("Certificates");
  const certificateCommands = ["grate", "web"].map((name) =>
    ofMachine.replace("head.example.org", `${name}.example.org`),
  );
  const certificates = [authorities, ...certificateCommands, ofPerson.replace("pkcs12", "pkcs12 -passout pass:x")];
  await runChecked(machine, `cd /etc/grate\n${certificates.join("\n")}`);
  await runChecked(machine, readCommands("Behind a reverse proxy").join("\n"));
  await runChecked(
    machine,
    `cd /etc/grate
install -o ${COLLECTOR} -m 400 proxy-secret /run/credentials/collector/
install -o ${COLLECTOR} -m 400 grate.example.org.key /run/credentials/collector/tls.key
install -o ${VIEWER} -m 400 web.example.org.key /run/credentials/remote/tls.key
cp people.pem /etc/nginx/grate/people.pem
cp grate.example.org.pem /etc/nginx/grate/server.pem
cp grate.example.org.key /etc/nginx/grate/server.key
rm -f /etc/nginx/sites-enabled/*
cp /opt/grate/deploy/proxy/nginx-certificates.conf /etc/nginx/sites-enabled/`,
  );

  const collector = startService("collector", COLLECTOR, [`${COLLECTOR}`, "sasl"], "/etc/grate/grate.yaml");
  const copies = ["viewer", "remote"].map(
    (name) => `install -o ${VIEWER} -m 400 /run/state/viewer.token /run/credentials/${name}/`,
  );
  await eventually("the collector's tokens", () =>
    runChecked(machine, copies.join("\n")).catch((error) => {
      throw new Error(`${error}\n${collector.stderr()}`);
    }),
  );
  const viewer = startService("viewer", VIEWER, [`${COLLECTOR}`], "/etc/grate/grate.yaml");
  startService("remote", VIEWER, [`${VIEWER}`], "/etc/grate/remote.yaml");
  const nginx = machine.start(findProgram("nginx") ?? "nginx", ["-g", "daemon off;"]);

  const curl = async (options: string) => {
    const output = await machine.run(`curl --silent --show-error --write-out '\\n%{http_code}' ${options}`);
    const end = output.lastIndexOf("\n");
    return { status: Number(output.slice(end + 1)), body: output.slice(0, end) };
  };
  const ready = { "http://127.0.0.1:8660/api/v1/me": 200, "http://127.0.0.1:8670/api/v1/me": 200 };
  await eventually("viewers and nginx", async () => {
    for (const [url, expected] of Object.entries({ ...ready, "--insecure https://grate.example.org/": 400 })) {
      const { status, body } = await curl(url);
      if (status !== expected) throw new Error([url, body, viewer.stderr(), nginx.stderr()].join("\n"));
    }
  });
  return { ...machine, curl };
}

/** Returns the shell command blocks in a section of the manual's sign-in page. */
function readCommands(heading: string): string[] {
  const page = readFileSync(join(ROOT, "docs/admin/sign-in.md"), "utf8");
  const text = page.split(/^## /m).find((section) => section.startsWith(`${heading}\n`));
  if (text === undefined) throw new Error(`docs/admin/sign-in.md has no section "${heading}"`);
  return [...text.matchAll(/^ *```sh\n(.*?)^ *```$/gms)].map(([, commands = ""]) => commands);
}

/**
 * Runs shell commands on the machine.
 * @throws Error if a command fails
 */
async function runChecked(machine: Machine, commands: string): Promise<void> {
  const output = await machine.run(`set -e\n${commands}\necho all done`);
  if (!output.endsWith("all done\n")) throw new Error(`${commands}\n${output}`);
}
