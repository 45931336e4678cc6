/**
 * Debian with systemd and journald, in namespaces inside a host of the bed. It has the host's network, so the bed's
 * faults of links apply, and it ends with the host. What it writes is on the host's data volume.
 */
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { present } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Ended } from '../../integration/support/quorate'
import { until } from '../../integration/support/until'
import { PATIENCE_MS } from '../database'
import { DATA, HOME, type Host } from '../host'

const ROOT = `${DATA}/root`
const PID_FILE = `${DATA}/machine.pid`
const ENVIRONMENT = ['env', '-i', 'PATH=/usr/local/bin:/usr/sbin:/usr/bin', 'LANG=C.UTF-8', 'HOME=/root']
/** A cgroup can be removed only once its processes have ended. */
const SWEEP = 'read _; for try in $(seq 100); do find "$0" -depth -type d -delete && break; sleep 0.2; done'

/** `/var` is a volume of its own, because an overlay cannot rename the directories of its lower layer. */
const assemble = (image: string): string => `mkdir upper work root
  mount -t overlay -o lowerdir=${shellQuote(image)},upperdir=upper,workdir=work overlay root
  cp -a ${shellQuote(image)}/var var
  mount --bind var root/var
  hostname >root/etc/hostname
  cp /etc/hosts root/etc/hosts
  tr -d - </proc/sys/kernel/random/uuid >root/etc/machine-id
  install -m 600 ${HOME}/.ssh/id_ed25519 root/etc/ssh/ssh_host_ed25519_key
  install -D -m 644 ${HOME}/.ssh/authorized_keys root/home/ops/.ssh/authorized_keys`

export const cgroupMount = (): string | undefined =>
  /^\S+ (\S+) cgroup2 rw/m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1]

/** A new child of this process's cgroup. It is removed when this process ends, however that ends. */
export class Cgroup {
  readonly directory = path.join(
    present(cgroupMount(), 'cgroup2 is mounted'),
    /^0::(.*)/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '',
    `quorate-bed-${randomUUID()}`,
  )
  readonly #sweeper = spawn('sh', ['-c', SWEEP, this.directory], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  readonly #swept = once(this.#sweeper, 'exit')

  async remove(): Promise<void> {
    this.#sweeper.stdin.destroy()
    await this.#swept
  }
}

export class Machine {
  readonly host: Host

  private constructor(host: Host) {
    this.host = host
  }

  /** `shared` maps paths on the machine to files or folders of the host, which it may read. */
  static async boot(
    host: Host,
    image: string,
    cgroup: Cgroup,
    shared: Readonly<Record<string, string>> = {},
  ): Promise<Machine> {
    const own = path.join(cgroup.directory, host.name)
    mkdirSync(own, { recursive: true })
    await host.stop('sshd')
    await host.run(assemble(image))
    for (const [target, source] of Object.entries(shared))
      await host.run(`source=${shellQuote(source)}; target=${shellQuote(ROOT + target)}
        if [ -d "$source" ]; then mkdir -p "$target"; else install -D /dev/null "$target"; fi
        mount --bind -o ro "$source" "$target"`)
    host.write(PID_FILE, '')
    await host.serve('machine', ['sh', path.join(import.meta.dirname, 'power.sh'), ROOT, PID_FILE, own])
    const machine = new Machine(host)
    await machine.untilBooted()
    return machine
  }

  /** Runs a program as root. It fails while the machine is off. */
  async exec(argv: readonly string[], input = ''): Promise<Ended> {
    const pid = this.host.read(PID_FILE).trim()
    if (pid === '') return { code: 1, stdout: '', stderr: `${this.host.name} is off.` }
    return this.host.exec(['nsenter', `--target=${pid}`, '--all', '--root', '--wd', ...ENVIRONMENT, ...argv], input)
  }

  /** Runs a shell script as root, and returns what it printed. Rejects if it fails. */
  async run(script: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await this.exec(['sh', '-ec', script], input)
    if (code !== 0) throw new Error(`Exit code ${code} on ${this.host.name}: ${script}\n${stdout}${stderr}`)
    return stdout.trim()
  }

  async append(file: string, lines: readonly string[]): Promise<void> {
    await this.run(`mkdir -p ${path.dirname(file)}; cat >>${file}`, `${lines.join('\n')}\n`)
  }

  property(unit: string, name = 'ActiveState'): Promise<string> {
    return this.run(`systemctl show --value -p ${name} ${unit}`)
  }

  /** Adds lines to the section `[Service]` of a unit. */
  async override(unit: string, ...lines: readonly string[]): Promise<void> {
    await this.append(`/etc/systemd/system/${unit}.d/bed.conf`, ['[Service]', ...lines])
    await this.run('systemctl daemon-reload')
  }

  /** Resolves once the next boot has begun, which its units have not finished yet. */
  async reboot(): Promise<void> {
    const bootId = async (): Promise<string> => (await this.exec(['cat', '/proc/sys/kernel/random/boot_id'])).stdout
    const before = await bootId()
    await this.exec(['systemctl', 'reboot'])
    await until(`the reboot of ${this.host.name}`, PATIENCE_MS, async () => !['', before].includes(await bootId()))
  }

  async untilBooted(): Promise<void> {
    await until(
      `the boot of ${this.host.name}`,
      PATIENCE_MS,
      async () => (await this.exec(['systemctl', 'is-system-running', '--wait'])).code === 0,
      async () => `${this.host.log('machine')}${(await this.exec(['systemctl', '--failed'])).stdout}`,
    )
  }

  async journal(): Promise<string> {
    const { stdout } = await this.exec(['sh', '-c', 'journalctl -q | grep -vE "sudo|sshd|[Ss]ession" | tail -n 12'])
    return `--- the journal of ${this.host.name}\n${stdout}`
  }
}
