/** A cluster and a console on machines with systemd. Quorate has an ordinary SSH user, and detects the rest. */
import { expect } from 'vitest'
import { present } from '#core/base'
import { installed } from '../../integration/engines/support/servers'
import { until } from '../../integration/support/until'
import { Bed, canMakeBed } from '../bed'
import { CLUSTER } from '../console'
import { PATIENCE_MS } from '../database'
import { MEMBERS } from '../engine'
import { Site } from '../site'
import { consoleFiles, PASSWORD_FILE, UnitConsole } from './console'
import { Cgroup, cgroupMount, Machine } from './machine'
import type { Package } from './packages'
import { debianRoot } from './root'

export {
  debianMariadb,
  debianMariadbWithSocket,
  debianPatroni,
  debianPostgres,
  debianRedis,
  type Package,
} from './packages'

/** Returns whether this process can boot machines, and says why not. */
export function canBoot(): boolean {
  if (!canMakeBed()) return false
  if (cgroupMount() !== undefined) return installed('debootstrap', 'debootstrap')
  console.warn('SKIPPED: systemd needs a writable mount of cgroup2.')
  return false
}

/** The lines of docs/reference/hosts.md. */
const sudoersOf = ({ user, storeUser, units }: Package): string[] => [
  ...[user, storeUser ?? []].flat().map((owner) => `ops ALL=(${owner}) NOPASSWD: ALL`),
  ...units.map((unit) => `ops ALL=(root) NOPASSWD: /usr/bin/systemctl stop ${unit}, /usr/bin/systemctl start ${unit}`),
]

const login = (user: string | undefined, prefix = ''): string[] =>
  user === undefined ? [] : [`--${prefix}user`, user, `--${prefix}password-file`, PASSWORD_FILE]

export class DebianSite {
  /** For the bed, the database and writers. */
  readonly site: Site
  readonly #cgroup = new Cgroup()
  readonly #machines = new Map<string, Machine>()

  private constructor(site: Site) {
    this.site = site
  }

  /** For `await using`. */
  static deploy(installation: Package): Promise<DebianSite> {
    return DebianSite.#start(installation, true)
  }

  /** Starts only the cluster. The host `console` has no machine, and runs nothing. */
  static install(installation: Package): Promise<DebianSite> {
    return DebianSite.#start(installation, false)
  }

  static async #start(installation: Package, hasConsole: boolean): Promise<DebianSite> {
    const image = await debianRoot()
    const debian = new DebianSite(new Site(await Bed.start([...MEMBERS, 'app', 'console']), installation.engine))
    try {
      await debian.#install(image, installation, hasConsole)
      if (hasConsole) await debian.#attach()
      return debian
    } catch (cause) {
      const journals = await debian.journals()
      await debian[Symbol.asyncDispose]()
      throw new Error(`${installation.engine.name} was not deployed.\n${journals}`, { cause })
    }
  }

  get quorate(): UnitConsole {
    return new UnitConsole(this.machine('console'))
  }

  machine(name: string): Machine {
    return present(this.#machines.get(name), `there is a machine ${name}`)
  }

  async journals(): Promise<string> {
    return (await Promise.all([...this.#machines.values()].map((machine) => machine.journal()))).join('\n')
  }

  async untilHealthy(): Promise<void> {
    let last = ''
    const isHealthy = async (): Promise<boolean> => {
      const { code, stdout } = await this.quorate.cli('status')
      last = stdout
      return code === 0
    }
    await until('a healthy cluster', PATIENCE_MS, isHealthy, () => last)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.site.close()
    await this.#cgroup.remove()
  }

  async #install(image: string, installation: Package, hasConsole: boolean): Promise<void> {
    const { bed, db } = this.site
    const boot = async (name: string): Promise<void> => {
      const shared = name === 'console' ? consoleFiles() : {}
      this.#machines.set(name, await Machine.boot(bed.host(name), image, this.#cgroup, shared))
    }
    await Promise.all([...MEMBERS, ...(hasConsole ? ['console'] : [])].map(boot))
    const members = MEMBERS.map((name) => this.machine(name))
    for (const machine of members) await machine.append('/etc/sudoers.d/ops', sudoersOf(installation))
    await Promise.all([installation.install(db, members), hasConsole && this.quorate.install(db.hosts)])
  }

  async #attach(): Promise<void> {
    const { quorate } = this
    const { db } = this.site
    const { monitor, operator, replication } = db.engine.users
    await quorate.succeed('cluster', 'attach', db.engine.address(db), CLUSTER, ...login(monitor))
    await quorate.succeed('cluster', 'mode', CLUSTER, 'operate')
    await quorate.succeed('cluster', 'operator', CLUSTER, ...login(operator), ...login(replication, 'replication-'))
    await this.untilHealthy()
    const lines = (await this.#detect()).flatMap(({ hint }) => /^Add to sudoers: (.*)/.exec(hint)?.[1] ?? [])
    for (const name of MEMBERS) await this.machine(name).append('/etc/sudoers.d/ops', lines)
    expect(await this.#detect(), 'the problems that are left after their hints were followed').toEqual([])
  }

  async #detect(): Promise<readonly { readonly hint: string }[]> {
    const { json } = await this.quorate.succeed('cluster', 'service', CLUSTER, '--detect', '--yes')
    expect(json['saved']).toBe(true)
    return json['problems'] as { readonly hint: string }[]
  }
}
