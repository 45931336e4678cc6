/** The .deb from its build to its removal. The stories follow each other, on one data folder. */
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { readFuses } from '#scripts/package/fuses.mjs'
import { familyOf, processes, readOf } from '#scripts/package/processes.mjs'
import { isInstalled, openTrial } from '#scripts/package/trial.mjs'
import { startDisplay } from '#scripts/setup/display.mjs'
import { prepareDesktop } from '#scripts/setup/steps.mjs'
import { ENGINES } from '#console/engines/driver-table'
import { packageFor, readNode } from '#console/hosts/remote/node-package'
import { present } from '#core/base'
import { hasMariadb, MariadbCluster, MONITOR } from '../integration/engines/support/mariadb'
import { value } from '../integration/support/console'
import { etcdInstalled, EtcdTestCluster } from '../integration/support/etcd-cluster'
import { mayHaveHosts, startHosts } from '../integration/support/ssh-hosts'
import { expectDiagnoses, expectFailover } from './jobs'

const PATIENCE = { timeout: 120_000, interval: 250 }
const trial = await openTrial(await prepareDesktop('tests'))
const screen = await startDisplay()
afterAll(async () => {
  await trial.close()
  screen.stop()
})

const data = path.join(trial.home, '.config', 'Quorate')
const switches = ['--ozone-platform=x11', ...(trial.hasSandbox ? [] : ['--no-sandbox'])]
type Running = ReturnType<typeof trial.start>
let window: Running

it('cannot be taken for a package for users', () => {
  expect(path.basename(trial.deb)).toContain('trial')
  expect(execFileSync('dpkg-deb', ['--field', trial.deb, 'Version'], { encoding: 'utf8' })).toMatch(/~trial$/m)
})

const quorate = (...words: string[]) => trial.start(words).ended
const printed = (running: Running, text: string) =>
  expect.poll(() => running.said.stdout + running.said.stderr, PATIENCE).toContain(text)
const threeRun = { clusters: [{ nodes: Array(3).fill({ state: 'running' }) as unknown }] }
const status = async (): Promise<unknown> => JSON.parse((await quorate('cluster', 'status', '--json')).stdout)

async function endsWhole({ child, ended }: Running, signal: NodeJS.Signals): Promise<void> {
  const family = familyOf(child.pid).map(({ id }) => id)
  expect(family.length).toBeGreaterThan(3)
  child.kill(signal)
  await expect.poll(() => processes().filter(({ id }) => family.includes(id)), PATIENCE).toEqual([])
  expect(await ended).toMatchObject({ code: 0 })
}

it('holds only what runs, and what a desktop needs', () => {
  const resources = path.join(trial.app, 'resources')
  expect(readdirSync(resources).sort()).toEqual([
    'app.asar',
    'apparmor-profile',
    'better_sqlite3.node',
    'docs',
    'grafana-dashboard.json',
    'licences.md',
    'quorate-pg-rewind',
    'quorate.schema.json',
    'sbom.cdx.json',
  ])
  expect(existsSync(path.join(resources, 'docs/guide/README.md'))).toBe(true)
  // From the .deb: a small system may be set to install no manuals.
  execFileSync('sh', ['-c', 'dpkg-deb --fsys-tarfile "$0" | tar -x ./usr/share ./usr/lib', trial.deb], {
    cwd: trial.folder,
  })
  const shared = (name: string) => readFileSync(path.join(trial.folder, 'usr/share', name))
  expect(String(shared('applications/quorate.desktop'))).toMatch(/^Exec=\/opt\/Quorate\/quorate %U$/m)
  expect(String(shared('applications/quorate.desktop'))).toMatch(/^MimeType=x-scheme-handler\/quorate;$/m)
  expect(String(gunzipSync(shared('man/man1/quorate.1.gz')))).toContain('.B observe')
  expect(String(shared('../lib/systemd/system/quorate.service'))).toMatch(/^ExecStart=.* quorate serve --config/m)
  expect(existsSync('/etc/systemd/system/multi-user.target.wants/quorate.service')).toBe(false)
  for (const size of [16, 32, 48, 64, 128, 256, 512])
    expect(shared(`icons/hicolor/${size}x${size}/apps/quorate.png`).readUInt32BE(16)).toBe(size)
})

it('is what the system opens a link of the theory with', ({ skip }) => {
  skip(trial.whyNot !== null || !existsSync('/usr/bin/xdg-mime'), 'it is not installed, or xdg-mime is missing')
  const env = { HOME: trial.folder, PATH: '/usr/bin:/bin' }
  expect(execFileSync('xdg-mime', ['query', 'default', 'x-scheme-handler/quorate'], { env, encoding: 'utf8' })).toBe(
    'quorate.desktop\n',
  )
})

it('makes the TLS handshakes of the scenario quantum', async () => {
  expect(await quorate('theory', 'run', 'quantum')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/X25519MLKEM768 +1\d{3} +1\d{3}/) as string,
  })
})

it('has its fuses set, and runs no code that the environment names', async () => {
  expect(await readFuses(path.join(trial.app, 'quorate'))).toMatchObject({
    RunAsNode: false,
    EnableNodeCliInspectArguments: false,
    EnableNodeOptionsEnvironmentVariable: false,
    OnlyLoadAppFromAsar: true,
    EnableEmbeddedAsarIntegrityValidation: true,
    EnableCookieEncryption: true,
    GrantFileProtocolExtraPrivileges: false,
  })
  const script = path.join(trial.home, 'foreign.cjs')
  writeFileSync(script, 'process.exit(99)')
  const { ended } = trial.start([script], { env: { ELECTRON_RUN_AS_NODE: '1', NODE_OPTIONS: `--require=${script}` } })
  expect(await ended).toMatchObject({ code: 2, stderr: expect.stringContaining('unknown command') as string })
})

it.each(['--remote-debugging-port=0', '--inspect-brk=0', '--js-flags=--expose-gc'])('refuses %s', async (debug) => {
  const ended = await quorate(...switches, debug)
  expect(ended).toMatchObject({ code: 64 })
  expect(ended.stderr).not.toMatch(/listening/i)
})

it('opens a window for an ordinary user, in which a local cluster becomes quorate and is recorded', async () => {
  window = trial.start([...switches, '--report-start'], {
    env: { DISPLAY: screen.display, QUORATE_SQLITE_BINDING: '/nowhere.node' },
  })
  await printed(window, 'usableAtMs')
  expect(readOf(window.child.pid, 'status')).toMatch(/^Uid:\t[1-9]/m)
  await expect.poll(status, PATIENCE).toMatchObject(threeRun)
  expect(statSync(path.join(data, 'history.db')).size).toBeGreaterThan(0)
})

it.each(['console', 'agent'])('saves the compiled code of its %s', async (program) => {
  await expect.poll(() => globSync(`chromium/compiled/${program}/*/*.bin`, { cwd: data }), PATIENCE).not.toEqual([])
})

it('has the shipped recordings', async () => {
  expect((await quorate('open', 'failover')).stdout).toContain('transactions lost')
})

it('keeps the page in the sandbox of Chromium', ({ skip }) => {
  skip(!trial.hasSandbox, 'this machine allows no namespaces')
  const renderers = familyOf(window.child.pid).filter(({ command }) => command.includes('--type=renderer'))
  expect(renderers).not.toEqual([])
  for (const { pid } of renderers) {
    expect(readOf(pid, 'status')).toMatch(/^Seccomp:\t2$/m)
    // In a container every process has a filter; only the sandbox gives process ids of its own.
    expect(readOf(pid, 'status')).toMatch(/^NSpid:\t\d+\t\d+/m)
  }
})

it('quits, and leaves no process', async () => {
  await endsWhole(window, 'SIGTERM')
  expect(await quorate('cluster', 'status')).toMatchObject({ code: 3, stdout: '' })
})

it('runs the same cluster without a display, takes a value from standard input, fails over, and ends with Ctrl-C', async () => {
  const serve = trial.start(['serve'])
  await printed(serve, '#token=')
  expect(await (await fetch(/http\S+/.exec(serve.said.stdout)?.[0] ?? '')).text()).toContain('<title>Quorate')
  await expect.poll(status, PATIENCE).toMatchObject(threeRun)
  await expect
    .poll(() => {
      const { child, ended } = trial.start(['data', 'put', 'greeting', '-'])
      child.stdin.end('你好')
      return ended
    }, PATIENCE)
    .toMatchObject({ code: 0 })
  await expect
    .poll(() => quorate('data', 'get', 'greeting'), PATIENCE)
    .toEqual({ code: 0, stdout: expect.stringMatching(/^你好\n?$/) as string, stderr: '' })
  await expectFailover(quorate)
  await endsWhole(serve, 'SIGINT')
})

it('diagnoses a log file and a broken cluster', () => expectDiagnoses(quorate, trial.home))

it('runs a JavaScript module as a function, with its own executable', async () => {
  const file = path.join(trial.home, 'hook.js')
  writeFileSync(file, 'export default async ({ type }, { args }) => [type, process.execPath, ...args].join(" ")')
  const added = await quorate('function', 'add', 'hook', '--on', 'http', '--', file, '--word')
  expect(added).toMatchObject({ code: 0 })
  const { stdout } = await quorate('function', 'test', 'hook', '--json')
  expect(JSON.parse(stdout), stdout).toMatchObject({
    run: { outcome: 'ok', output: expect.stringMatching(/^quorate.http \S+\/Quorate\/quorate --word\n$/) as unknown },
  })
  expect(await quorate('function', 'remove', 'hook')).toMatchObject({ code: 0 })
})

it('simulates in threads', async () => {
  expect(await quorate('sim', '--protocol', 'raft', '--seed', '1', '--seeds', '2', '--jobs', '2')).toMatchObject({
    code: 0,
  })
})

it.skipIf(!etcdInstalled())('speaks to etcd', async () => {
  const etcd = await EtcdTestCluster.start({ members: 1 })
  onTestFinished(() => etcd.close())
  await expect
    .poll(async () => (await quorate('observe', `etcd://${etcd.endpoints.join()}`, '--json')).stdout, PATIENCE)
    .toContain('"reachability": "ok"')
})

it.skipIf(!hasMariadb())('speaks to MariaDB', async () => {
  const mariadb = await MariadbCluster.start()
  onTestFinished(() => mariadb.close())
  const file = path.join(trial.folder, 'password')
  writeFileSync(file, MONITOR.password, { mode: 0o644 })
  await expect
    .poll(
      async () =>
        (
          await quorate(
            'observe',
            `mariadb://${mariadb.target().endpoints.join()}`,
            '--user',
            MONITOR.user,
            '--password-file',
            file,
          )
        ).stdout,
      PATIENCE,
    )
    .toContain('2 replicas are following')
  writeFileSync(file, 'wrong')
  expect(
    (
      await quorate(
        'observe',
        `mariadb://${mariadb.target().endpoints.join()}`,
        '--user',
        MONITOR.user,
        '--password-file',
        file,
      )
    ).stderr,
  ).toContain('rejected the user name or password')
})

it('loads the driver of every engine', async () => {
  // The address of Kubernetes names a context.
  const KUBECONFIG = path.join(trial.folder, 'kubeconfig')
  const kubeconfig = {
    clusters: [{ name: 'closed', cluster: { server: 'https://127.0.0.1:1' } }],
    contexts: [{ name: 'closed', context: { cluster: 'closed' } }],
  }
  writeFileSync(KUBECONFIG, JSON.stringify(kubeconfig), { mode: 0o644 })
  for (const { id } of ENGINES) {
    const address = `${id}://${id === 'k8s' ? 'closed' : '127.0.0.1:1'}`
    const { stderr } = await trial.start(['observe', address], { env: { KUBECONFIG } }).ended
    expect(stderr, id).toMatch(/127.0.0.1:1 (of context closed )?is refusing connections/)
  }
})

it.skipIf(!mayHaveHosts())('runs a member on a host over SSH, and sends it the Node that the user names', async () => {
  const hosts = startHosts(1, 0)
  hosts.inside('host1', 'for each in $(which -a node); do mount --bind /dev/null "$(readlink -f "$each")"; done')
  const nodeFile = path.join(trial.folder, 'node')
  const wanted = present(packageFor('Linux x86_64', 'glibc 2.28'), 'x64 has a build')
  writeFileSync(nodeFile, value(await readNode(wanted, () => {})))
  const words = [
    'cluster',
    'up',
    'west',
    '--hosts',
    'host1',
    '--ssh-config',
    hosts.config,
    '--node-file',
    nodeFile,
    '--data',
    path.join(trial.folder, 'west'),
  ]
  expect(await trial.start(words, { asCaller: true }).ended).toMatchObject({ code: 0 })
  await expect.poll(() => hosts.processes('host1').join(), PATIENCE).toMatch(/\.quorate\/node\/\w+\/node \S+agent\.js/)
})

it('is removed whole, and the data folder stays', async ({ skip }) => {
  skip(trial.whyNot !== null, `only the unpacked files were tested: ${trial.whyNot}`)
  expect(isInstalled()).toBe(true)
  await trial.remove()
  expect(isInstalled()).toBe(false)
  expect(existsSync(path.join(data, 'history.db'))).toBe(true)
})
