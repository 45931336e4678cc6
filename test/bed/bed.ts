/**
 * Hosts on a bridge that is itself in a namespace. Nothing leads out, and this machine's network is never changed, so
 * all beds use the same addresses. A bed ends with this process, however that ends.
 */
import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { promisify } from 'node:util'
import { present } from '#core/base'
import { installed } from '../integration/engines/support/servers'
import { HOME, Host, type Heal } from './host'

const SUBNET = '10.77.0'
const PAYLOAD = { bytesMax: 16, offsetMax: 96 }

/** Each host has its own `/etc/sudoers.d`, to which a test may add narrower lines. */
const ADD_OPS = `install -d -o ops /run/ops /run/ops/.ssh
  install -o ops -m 600 ${HOME}/.ssh/authorized_keys /run/ops/.ssh
  mount -t tmpfs -o mode=755 none /etc/sudoers.d
  echo 'Defaults !pam_acct_mgmt, !pam_session, !fqdn' >/etc/sudoers.d/bed`

type Hosts = string | readonly string[]
interface Link {
  /** Only connections to this port of the second hosts. */
  readonly port?: number | undefined
}

export interface BedOptions {
  /** The size of each data volume. It is in memory, and takes only what is written. */
  readonly volumeMb?: number
  /** Who SSH logs in as, except on `app`. Default: root. The others are the user `ops`, with or without `sudo -n`. */
  readonly sshUser?: 'root' | 'sudoer' | 'plain'
}

/** Returns whether this process can make a bed, and says why not. */
export function canMakeBed(): boolean {
  const isAllowed =
    process.getuid?.() === 0 && spawnSync('unshare', ['--net', '--pid', '--fork', '--mount-proc', 'true']).status === 0
  if (!isAllowed) console.warn('SKIPPED: the test bed of hosts needs root on Linux, and permission to make namespaces.')
  return isAllowed && installed('iproute2 nftables openssh-server', 'ip', 'nft', 'sshd')
}

export class Bed {
  /** Visible on every host. */
  readonly directory = mkdtempSync(path.join(os.tmpdir(), 'quorate-bed-'))
  /** Detached, so that it survives a signal to this process's group. */
  readonly #sweeper = spawn('sh', ['-c', 'read _; rm -rf "$0" || { sleep 2; rm -rf "$0"; }', this.directory], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  readonly #swept = once(this.#sweeper, 'exit')
  readonly #hosts = new Map<string, Host>()
  readonly #faults = new Set<Heal>()
  #tables = 0
  sshUser: BedOptions['sshUser'] = 'root'

  /** The hosts are numbered from 1. Root on each can log in to the others by name. */
  static async start(names: readonly string[], { volumeMb = 1_024, sshUser = 'root' }: BedOptions = {}): Promise<Bed> {
    const bed = Object.assign(new Bed(), { sshUser })
    try {
      await bed.#build([...names, 'switch'], volumeMb)
      return bed
    } catch (error) {
      await bed.close()
      throw error
    }
  }

  /** The bridge's own host, from which a test reaches the others during any fault of their links. */
  get switch(): Host {
    return this.host('switch')
  }

  get hosts(): Host[] {
    return [...this.#hosts.values()].filter(({ name }) => name !== 'switch')
  }

  host(name: string): Host {
    return present(this.#hosts.get(name), `there is a host ${name}`)
  }

  /** The name of the host with this address, which may have a port. */
  nameOf(endpoint: string): string {
    return present(
      this.hosts.find(({ address }) => address === endpoint.split(':')[0]),
      `a host has the address ${endpoint}`,
    ).name
  }

  /** Drops packets in both directions. */
  drop(one: Hosts, other: Hosts, { port }: Link = {}): Promise<Heal> {
    return this.#filter([
      ...this.#rules(one, other, port && `dport ${port}`, 'drop'),
      ...this.#rules(other, one, port && `sport ${port}`, 'drop'),
    ])
  }

  /** Refuses new connections, and resets open ones at their next packet. */
  reject(one: Hosts, other: Hosts, { port }: Link = {}): Promise<Heal> {
    const verdict = 'tcp flags & rst == 0 reject with tcp reset'
    return this.#filter([
      ...this.#rules(one, other, port && `dport ${port}`, verdict),
      ...this.#rules(other, one, port && `sport ${port}`, verdict),
    ])
  }

  /** Drops packets in one direction. What `to` sends on an open connection still arrives. `port` may be either's. */
  cut(from: Hosts, to: Hosts, { port }: Link = {}): Promise<Heal> {
    return this.#filter(['dport', 'sport'].flatMap((end) => this.#rules(from, to, port && `${end} ${port}`, 'drop')))
  }

  /** Like `drop`, from the first packet to `to` that has this text, in either case, near its start. */
  dropFromPayload(from: Hosts, to: Hosts, payload: string, { port }: Link = {}): Promise<Heal> {
    const bytes = Buffer.from(Buffer.from(payload).map((byte) => byte & 0xdf))
    if (bytes.length > PAYLOAD.bytesMax) throw new Error(`nftables compares at most ${PAYLOAD.bytesMax} bytes.`)
    const matches = Array.from(
      { length: PAYLOAD.offsetMax },
      (_, offset) =>
        `@ih,${offset * 8},${bytes.length * 8} & 0x${'df'.repeat(bytes.length)} == 0x${bytes.toString('hex')}`,
    )
    return this.#filter(
      matches.flatMap((match) => this.#rules(from, to, port && `dport ${port}`, `${match} add @tripped { ip saddr }`)),
    )
  }

  /** Heals all links. */
  async heal(): Promise<void> {
    await Promise.all([...this.#faults].map((heal) => heal()))
  }

  /** The end of every service's log. */
  logs(characters = 1_500): string {
    return this.hosts
      .flatMap((host) =>
        [...host.services].map((service) => `--- ${service} on ${host.name}\n${host.log(service).slice(-characters)}`),
      )
      .join('\n')
  }

  async close(): Promise<void> {
    await Promise.all([...this.#hosts.values()].map((host) => host.close()))
    this.#sweeper.stdin.destroy()
    await this.#swept
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Rules are the receiver's, so that the sender's kernel learns nothing, and retransmits. */
  #rules(from: Hosts, to: Hosts, ports: string | 0 | undefined, verdict: string): [string, string][] {
    const senders = [from].flat().map((name) => this.host(name).address)
    return [to]
      .flat()
      .map((name) => [name, `iif eth0 ip saddr { ${senders.join()} } ${ports ? `tcp ${ports}` : ''} ${verdict}`])
  }

  async #filter(rules: readonly [host: string, rule: string][]): Promise<Heal> {
    const table = `ip fault${(this.#tables += 1)}`
    const names = [...new Set(rules.map(([name]) => name))]
    const scriptOf = (name: string): string => `table ${table} {
      set tripped { type ipv4_addr; flags dynamic; }
      chain input {
        type filter hook input priority 0
        ${rules.flatMap(([host, rule]) => (host === name ? rule : [])).join('\n')}
        ip saddr @tripped drop
      }
      chain output { type filter hook output priority 0; ip daddr @tripped drop; }
    }\n`
    const heal = async (): Promise<void> => {
      if (this.#faults.delete(heal))
        await Promise.all(names.map((name) => this.host(name).run(`nft delete table ${table}`)))
    }
    await Promise.all(names.map((name) => this.host(name).run('cat | nft -f -', scriptOf(name))))
    this.#faults.add(heal)
    return heal
  }

  async #build(names: readonly string[], volumeMb: number): Promise<void> {
    await this.#writeFiles(names)
    for (const [at, name] of names.entries())
      this.#hosts.set(name, new Host(name, `${SUBNET}.${at + 1}`, this.directory, volumeMb))
    await Promise.all([...this.#hosts.values()].map(({ ready }) => ready))
    const configure = (host: Host, ...first: string[]): Promise<string> =>
      host.run(
        'ip -batch -',
        [...first, `address add ${host.address}/24 dev eth0`, 'link set eth0 up', 'link set lo up\n'].join('\n'),
      )
    await configure(this.switch, 'link add eth0 type bridge')
    // A pid means something only in this process's namespace.
    for (const [at, { pid }] of this.hosts.entries())
      await promisify(execFile)(
        'nsenter',
        `--target=${this.switch.pid} --net ip link add port${at} up master eth0 type veth peer name eth0 netns ${pid}`.split(
          ' ',
        ),
      )
    await Promise.all(
      this.hosts.map(async (host) => {
        await configure(host)
        if (this.sshUser !== 'root') await host.run(ADD_OPS)
        if (this.sshUser === 'sudoer') host.write('/etc/sudoers.d/ops', 'ops ALL=(ALL) NOPASSWD: ALL\n')
        await host.serve('sshd', ['/usr/sbin/sshd', '-D', '-e', '-f', `${HOME}/.ssh/sshd_config`])
      }),
    )
  }

  async #writeFiles(names: readonly string[]): Promise<void> {
    const write = (file: string, ...lines: string[]): void =>
      writeFileSync(path.join(this.directory, file), `${lines.join('\n')}\n`)
    const key = path.join(this.directory, 'ssh/id_ed25519')
    chmodSync(this.directory, 0o755)
    mkdirSync(path.dirname(key), { mode: 0o700 })
    await promisify(execFile)('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key])
    const publicKey = readFileSync(`${key}.pub`, 'utf8').trim()
    write('ssh/authorized_keys', publicKey)
    if (this.sshUser !== 'root') write('ssh/config', 'Host * !app', 'User ops')
    write('ssh/known_hosts', `* ${publicKey}`)
    write(
      'ssh/sshd_config',
      `HostKey ${HOME}/.ssh/id_ed25519`,
      'PasswordAuthentication no',
      'PidFile none',
      'LogLevel ERROR',
      'Subsystem sftp internal-sftp',
    )
    write(
      'passwd',
      readFileSync('/etc/passwd', 'utf8')
        .trim()
        .replace(/^root:.*/m, `root:*:0:0::${HOME}:/bin/sh`),
      'ops:*:4242:100::/run/ops:/bin/sh',
    )
    write('hosts', '127.0.0.1 localhost', ...names.map((name, at) => `${SUBNET}.${at + 1} ${name}`))
  }
}
