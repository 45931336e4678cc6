/** Real SSH servers on loopback that look like machines of their own: tools/sshd.mjs. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import {
  NON_INTERACTIVE,
  openConnectionPool,
  type Connection,
  type SshConnectionPool,
  type Prompter,
  type Step,
} from '#main/ssh'
import { value } from './console'
import { temporaryFolder } from './folders'
import { installed } from '../engines/support/servers'

const tool = path.resolve(import.meta.dirname, '../../../tools/sshd.mjs')

/** Clusters on hosts need hosts that look apart: root may make namespaces. */
export const mayHaveHosts = (): boolean =>
  process.platform === 'linux' && process.getuid?.() === 0 && isolates() && installed('openssh-server', 'sshd')

function isolates(): boolean {
  try {
    execFileSync('unshare', ['--mount', '--uts', '--pid', '--fork', '--mount-proc', 'true'], { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

export interface SshHosts {
  /** For `ssh -F`. */
  readonly config: string
  readonly folder: string
  /** Of every server, each at an address of its own. */
  readonly port: number
  /** The home folder of the user on a host. */
  readonly home: (name: string) => string
  /** What runs on a host, as its process list shows it. */
  readonly processes: (name: string) => readonly string[]
  /** Gives a name to this machine's loopback that only the host knows, until it is started anew. */
  readonly name: (host: string, names: readonly string[]) => void
  /** Runs a script on a host as root, past its SSH server. */
  readonly inside: (name: string, script: string) => string
  /** Starts the server of a host anew with these lines before all others, of which the first counts. */
  readonly configure: (name: string, lines: readonly string[]) => void
  /** Ends everything on a host, and starts it with another boot id. */
  readonly reboot: (name: string) => void
  readonly act: (action: 'stop' | 'start' | 'freeze' | 'thaw' | 'new-key', name: string) => void
}

/** What the tool writes begins so. */
const OWN_LINES = 'ListenAddress'

/**
 * The process id chooses the addresses and the ports together, so that no test meets the server of another and refuses
 * its key. The ports lie below those that members get.
 */
const BLOCK = 2 + (process.pid % 250)
let port = 10_000 + 20 * (Math.floor(process.pid / 250) % 500)

/** For `beforeAll`, whose result ends them: vitest never calls an `afterAll` that is registered that late. */
export function startSharedHosts(hosts: number, jumps: number, take: (started: SshHosts) => void): () => void {
  const ends: (() => void)[] = []
  take(startHosts(hosts, jumps, (end) => void ends.unshift(end)))
  return () => {
    for (const end of ends) end()
  }
}

/** `host1`, `host2` …, behind `jump1` and `jump2`. They end with the test. */
export function startHosts(hosts = 3, jumps = 2, whenOver: (end: () => void) => void = onTestFinished): SshHosts {
  const folder = path.join(temporaryFolder(whenOver), 'ssh')
  port += 1
  const own = port
  const run = (...args: string[]): string =>
    execFileSync(process.execPath, [tool, ...args, '--dir', folder], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
    })
  whenOver(() => {
    if (existsSync(folder)) run('down')
    rmSync(folder, { recursive: true, force: true })
  })
  run('up', '--hosts', String(hosts), '--jumps', String(jumps), '--block', String(BLOCK), '--port', String(port))
  const pidOf = (name: string): number => {
    const bench = JSON.parse(readFileSync(path.join(folder, 'bench.json'), 'utf8')) as {
      hosts: { name: string; pid: number }[]
    }
    return bench.hosts.find((each) => each.name === name)?.pid ?? 0
  }
  const inside = (name: string, script: string): string => {
    const first =
      readFileSync(`/proc/${pidOf(name)}/task/${pidOf(name)}/children`, 'utf8')
        .trim()
        .split(' ')[0] ?? ''
    return execFileSync('nsenter', ['-t', first, '-m', '-p', 'sh', '-c', script], { encoding: 'utf8' })
  }
  return {
    inside,
    folder,
    port: own,
    config: path.join(folder, 'ssh_config'),
    home: (name) => path.join(folder, name, 'home'),
    processes: (name) =>
      inside(name, 'ps -eo pid=,args=')
        .trim()
        .split('\n')
        .map((line) => line.trim()),
    name: (host, names) => {
      const file = path.join(folder, host, 'hosts')
      writeFileSync(file, `127.0.0.1 localhost ${names.join(' ')}\n`)
      inside(host, `mount --bind '${file}' /etc/hosts`)
    },
    configure: (name, lines) => {
      const file = path.join(folder, name, 'sshd_config')
      const [, own = ''] = readFileSync(file, 'utf8').split(OWN_LINES)
      writeFileSync(file, [...lines, `${OWN_LINES}${own}`].join('\n'))
      run('start', name)
    },
    reboot: (name) => {
      const file = path.join(folder, name, 'boot_id')
      writeFileSync(file, crypto.randomUUID())
      run('start', name)
      inside(name, `mount --bind '${file}' /proc/sys/kernel/random/boot_id`)
    },
    act: (action, name) => void run(action, name),
  }
}

/** The key is in no list of a server: its certificate alone is trusted. */
export function certified({ config, folder }: SshHosts, change = (text: string): string => text): string {
  const file = path.join(folder, 'certified')
  writeFileSync(
    file,
    change(readFileSync(config, 'utf8').replace(/IdentityFile .*/, `IdentityFile ${folder}/id_certified`)),
  )
  return file
}

/** Connects as a console does, where nobody but these answers. */
export function openWay(
  config: string,
  questions: Partial<Prompter> = {},
  acceptNew = false,
): { readonly network: SshConnectionPool; readonly steps: Step[] } {
  const steps: Step[] = []
  const network = openConnectionPool({
    config,
    questions: { ...NON_INTERACTIVE, ...questions },
    acceptNew,
    onStep: (_host, step) => void steps.push(step),
  })
  onTestFinished(() => network.close())
  return { network, steps }
}

export const printed = async (connection: Connection, script: string): Promise<string> =>
  text(value(await connection.run(script)).stream)
