#!/usr/bin/env node
/**
 * Real OpenSSH servers on loopback, for tests and benchmarks of connections. Nothing of the system's own SSH set-up is
 * read or changed: keys, certificates, known_hosts and configuration lie in one folder, which `down` removes.
 *
 *   node sshd.mjs up --dir DIR [--hosts 3] [--jumps 2] [--plain] [--passwords]
 *   ssh -F DIR/ssh_config host1 uptime          # through every jump host, keys checked
 *   node sshd.mjs stop|start|freeze|thaw|new-key NAME --dir DIR
 *   node sshd.mjs down --dir DIR
 *
 * DIR/bench.json tells programs what there is; two benches at a time need two --port, or two --block (127.BLOCK.x.x).
 * As root each server runs in namespaces of its own, so that it looks like a machine: its own home, /tmp, host name and
 * process list, and `stop` ends everything that was started on it. Otherwise, and with --plain, the servers are
 * ordinary processes of yours that share the system, and only HOME differs. Needs Linux, ssh, sshd and ssh-keygen.
 */
import { execFileSync, spawn } from 'node:child_process'
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import net from 'node:net'
import os from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'

const SSHD = ['/usr/sbin/sshd', '/usr/local/sbin/sshd', '/usr/lib/ssh/sshd'].find((file) => existsSync(file))
const START_TIMEOUT_MS = 10_000
/** Servers that are started at the same time: each costs a few processes. */
const STARTS_AT_ONCE = 16
/** For --passwords: a user who exists inside the servers only. The hash is made with `openssl passwd -6`. */
const PASSWORD_USER = { name: 'ops', password: 'correct horse' }

const run = (command, args, options = {}) =>
  execFileSync(command, args, { stdio: ['ignore', 'pipe', 'pipe'], encoding: 'utf8', ...options })
const keygen = (...args) => run('ssh-keygen', ['-q', ...args])
const isRoot = process.getuid() === 0

/** True where this user may make namespaces: not in every container. */
function canIsolate() {
  if (!isRoot) return false
  try {
    run('unshare', ['--mount', '--uts', '--pid', '--fork', '--mount-proc', 'true'])
    return true
  } catch {
    return false
  }
}

/** A key for the host, and a certificate of the bench's authority over it. */
function makeHostKey(bench, host) {
  const key = path.join(host.folder, 'host_key')
  for (const end of ['', '.pub', '-cert.pub']) rmSync(key + end, { force: true })
  keygen('-t', 'ed25519', '-N', '', '-C', host.name, '-f', key)
  keygen(
    '-s',
    path.join(bench.dir, 'host_ca'),
    '-I',
    host.name,
    '-h',
    '-n',
    `${host.name},${host.address}`,
    '-V',
    '-5m:+30d',
    `${key}.pub`,
  )
  return readFileSync(`${key}.pub`, 'utf8').split(' ').slice(0, 2).join(' ')
}

function writeServerConfig(bench, host) {
  const home = path.join(host.folder, 'home')
  const lines = [
    `ListenAddress ${host.address}:${host.port}`,
    `HostKey ${host.folder}/host_key`,
    `HostCertificate ${host.folder}/host_key-cert.pub`,
    `AuthorizedKeysFile ${bench.dir}/authorized_keys`,
    `TrustedUserCAKeys ${bench.dir}/user_ca.pub`,
    // The folder may lie below /tmp, which others can write to.
    'StrictModes no',
    `UsePAM ${bench.passwords ? 'yes' : 'no'}`,
    `PasswordAuthentication ${bench.passwords ? 'yes' : 'no'}`,
    `KbdInteractiveAuthentication ${bench.passwords ? 'yes' : 'no'}`,
    'PidFile none',
    'LogLevel VERBOSE',
    'PrintMotd no',
    'UseDNS no',
    `Subsystem sftp internal-sftp${bench.isolated ? '' : ` -d ${home}`}`,
    ...(bench.isolated ? [] : [`SetEnv HOME=${home}`]),
  ]
  writeFileSync(path.join(host.folder, 'sshd_config'), `${lines.join('\n')}\n`)
}

/** What root sets up inside the namespaces before the server begins. Nothing of it is seen outside. */
function isolation(bench, host) {
  const { folder, name } = host
  const steps = [
    `hostname ${name}`,
    'mount -t tmpfs none /run',
    'mkdir -m 755 /run/sshd',
    `mount --bind ${folder}/home ${os.homedir()}`,
  ]
  if (bench.passwords)
    for (const file of ['passwd', 'shadow', 'pam.d/sshd'])
      steps.push(`mount --bind ${bench.dir}/etc/${path.basename(file)} /etc/${file}`)
  // Members of one machine find each other by files in /tmp. The bench's own folder may lie there too, and stays.
  steps.push(
    'mkdir /run/bench',
    `mount --rbind ${bench.dir} /run/bench`,
    'mount -t tmpfs none /tmp',
    `mkdir -p ${bench.dir}`,
    `mount --rbind /run/bench ${bench.dir}`,
  )
  return [...steps, `exec ${SSHD} -D -e -f ${folder}/sshd_config`].join(' && ')
}

/** As root the server insists on its empty folder; it is the one thing outside that is made, and it lies in memory. */
function startServer(bench, host) {
  const log = openSync(path.join(host.folder, 'log'), 'a')
  const options = {
    detached: true,
    stdio: ['ignore', log, log],
    env: { PATH: process.env.PATH, HOME: os.homedir(), LANG: 'C.UTF-8' },
  }
  if (!bench.isolated && isRoot) mkdirSync('/run/sshd', { recursive: true, mode: 0o755 })
  const child = bench.isolated
    ? spawn(
        'unshare',
        ['--mount', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc', 'sh', '-c', isolation(bench, host)],
        options,
      )
    : spawn(SSHD, ['-D', '-e', '-f', path.join(host.folder, 'sshd_config')], options)
  child.unref()
  host.pid = child.pid
  return untilGreeted(host)
}

/** Ready is who says "SSH-": a port that takes connections may be another program's. */
async function untilGreeted(host) {
  const deadline = Date.now() + START_TIMEOUT_MS
  while (Date.now() < deadline) {
    const greeting = await new Promise((resolve) => {
      const socket = net.connect(host.port, host.address)
      socket.once('data', (data) => {
        socket.destroy()
        resolve(data.toString('latin1'))
      })
      socket.once('error', () => {
        resolve('')
      })
      socket.once('close', () => {
        resolve('')
      })
    })
    if (greeting.startsWith('SSH-')) return
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
  throw new Error(`${host.name} did not start; see ${host.folder}/log`)
}

/** The server and everything it has started, as far as it is not gone to another parent. Children come last. */
function family(pid) {
  const children = new Map()
  for (const entry of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      const parent = Number(readFileSync(`/proc/${entry}/stat`, 'latin1').split(') ').at(-1).split(' ')[1])
      children.set(parent, [...(children.get(parent) ?? []), Number(entry)])
    } catch {
      /* it has just ended */
    }
  }
  const all = [pid]
  for (const each of all) all.push(...(children.get(each) ?? []))
  return all
}

function signal(host, name) {
  if (host.pid === null || !existsSync(`/proc/${host.pid}`)) return
  // A process id may have been given to another program since.
  if (!/unshare|sshd/.test(readFileSync(`/proc/${host.pid}/cmdline`, 'latin1'))) return
  for (const pid of family(host.pid))
    try {
      process.kill(pid, name)
    } catch {
      /* it has just ended */
    }
}

function writeClientFiles(bench) {
  const { dir, hosts } = bench
  const via = (index) => (hosts[index].isJump ? hosts[index - 1] : hosts.findLast((each) => each.isJump))
  const blocks = hosts.map((host, index) =>
    [
      `Host ${host.name}`,
      `  HostName ${host.address}`,
      `  Port ${host.port}`,
      `  HostKeyAlias ${host.name}`,
      ...(via(index) === undefined ? [] : [`  ProxyJump ${via(index).name}`]),
    ].join('\n'),
  )
  const all = [
    'Host *',
    `  User ${os.userInfo().username}`,
    `  IdentityFile ${dir}/id_ed25519`,
    '  IdentitiesOnly yes',
    '  IdentityAgent none',
    `  UserKnownHostsFile ${dir}/known_hosts`,
    '  GlobalKnownHostsFile /dev/null',
    '  StrictHostKeyChecking yes',
    '  UpdateHostKeys no',
  ].join('\n')
  writeFileSync(path.join(dir, 'ssh_config'), `${blocks.join('\n')}\n${all}\n`)
  const places = ({ name, address, port }) => `${name},[${address}]:${port}`
  writeFileSync(path.join(dir, 'known_hosts'), hosts.map((host) => `${places(host)} ${host.hostKey}\n`).join(''))
  writeFileSync(path.join(dir, 'bench.json'), `${JSON.stringify(bench, null, 2)}\n`)
}

/** A user with a password, known inside the servers alone. */
function writePasswordFiles(dir) {
  const { name, password } = PASSWORD_USER
  const etc = path.join(dir, 'etc')
  mkdirSync(etc)
  copyFileSync('/etc/passwd', path.join(etc, 'passwd'))
  appendFileSync(path.join(etc, 'passwd'), `${name}:x:4022:65534::${os.homedir()}:/bin/sh\n`)
  const hash = run('openssl', ['passwd', '-6', password]).trim()
  writeFileSync(
    path.join(etc, 'shadow'),
    `${readFileSync('/etc/shadow', 'utf8')}${name}:${hash}:19000:0:99999:7:::\n`,
    { mode: 0o600 },
  )
  writeFileSync(
    path.join(etc, 'sshd'),
    'auth required pam_unix.so\naccount required pam_unix.so\nsession required pam_permit.so\n',
  )
}

async function up({ dir, hosts, jumps, block, port, plain, passwords }) {
  if (SSHD === undefined) throw new Error('There is no sshd here. On Debian: apt-get install openssh-server')
  if (existsSync(path.join(dir, 'bench.json'))) throw new Error(`${dir} holds a bench already: run down first`)
  const isolated = !plain && canIsolate()
  if (passwords && !isolated) throw new Error('--passwords needs namespaces: run as root, without --plain')
  mkdirSync(dir, { recursive: true, mode: 0o755 })
  for (const name of ['host_ca', 'user_ca', 'id_ed25519', 'id_certified'])
    keygen('-t', 'ed25519', '-N', '', '-C', name, '-f', path.join(dir, name))
  // One key is listed; the other is trusted for its certificate alone.
  copyFileSync(path.join(dir, 'id_ed25519.pub'), path.join(dir, 'authorized_keys'))
  keygen(
    '-s',
    path.join(dir, 'user_ca'),
    '-I',
    'bench',
    '-n',
    os.userInfo().username,
    '-V',
    '-5m:+30d',
    path.join(dir, 'id_certified.pub'),
  )
  if (passwords) writePasswordFiles(dir)

  const machine = (name, isJump, number) => ({
    // Every address of 127/8 is this machine, so each server has its own without any set-up.
    name,
    isJump,
    address: `127.${block}.${isJump ? 1 : 2 + Math.floor((number - 1) / 250)}.${1 + ((number - 1) % 250)}`,
    port,
    folder: path.join(dir, name),
    hostKey: '',
    pid: null,
  })
  const bench = {
    dir,
    isolated,
    passwords,
    user: os.userInfo().username,
    hosts: [
      ...Array.from({ length: jumps }, (_, i) => machine(`jump${i + 1}`, true, i + 1)),
      ...Array.from({ length: hosts }, (_, i) => machine(`host${i + 1}`, false, i + 1)),
    ],
  }
  for (const host of bench.hosts) {
    mkdirSync(path.join(host.folder, 'home'), { recursive: true })
    host.hostKey = makeHostKey(bench, host)
    writeServerConfig(bench, host)
  }
  try {
    for (let at = 0; at < bench.hosts.length; at += STARTS_AT_ONCE)
      await Promise.all(bench.hosts.slice(at, at + STARTS_AT_ONCE).map((host) => startServer(bench, host)))
  } catch (error) {
    for (const host of bench.hosts) signal(host, 'SIGKILL')
    throw error
  }
  writeClientFiles(bench)
  console.log(
    `${bench.hosts.length} servers are up${isolated ? ', each in namespaces of its own' : ''}. Try: ssh -F ${dir}/ssh_config host1 hostname`,
  )
}

function down(bench) {
  for (const host of bench.hosts) signal(host, 'SIGKILL')
  rmSync(bench.dir, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 })
}

/** One server as an operator meets it: gone, hanging, back, or with another key than yesterday. */
async function change(bench, action, name) {
  const host = bench.hosts.find((each) => each.name === name)
  if (host === undefined)
    throw new Error(`There is no ${name}. There are: ${bench.hosts.map((each) => each.name).join(', ')}`)
  if (action === 'freeze' || action === 'thaw') return signal(host, action === 'freeze' ? 'SIGSTOP' : 'SIGCONT')
  signal(host, 'SIGKILL')
  host.pid = null
  // known_hosts keeps the old key: that is the point.
  if (action === 'new-key') makeHostKey(bench, host)
  if (action !== 'stop') await startServer(bench, host)
  writeFileSync(path.join(bench.dir, 'bench.json'), `${JSON.stringify(bench, null, 2)}\n`)
}

const {
  values,
  positionals: [action, name],
} = parseArgs({
  allowPositionals: true,
  options: {
    dir: { type: 'string' },
    hosts: { type: 'string', default: '3' },
    jumps: { type: 'string', default: '2' },
    port: { type: 'string', default: '22022' },
    block: { type: 'string', default: '66' },
    plain: { type: 'boolean', default: false },
    passwords: { type: 'boolean', default: false },
  },
})
const ACTIONS = ['up', 'down', 'stop', 'start', 'freeze', 'thaw', 'new-key']
if (values.dir === undefined || !ACTIONS.includes(action)) {
  console.error(
    `Usage: sshd.mjs ${ACTIONS.join('|')} [NAME] --dir DIR [--hosts N] [--jumps N] [--block N] [--port N] [--plain] [--passwords]`,
  )
  process.exit(2)
}
try {
  const dir = path.resolve(values.dir)
  if (action === 'up')
    await up({ ...values, dir, hosts: Number(values.hosts), jumps: Number(values.jumps), port: Number(values.port) })
  else {
    const bench = JSON.parse(readFileSync(path.join(dir, 'bench.json'), 'utf8'))
    if (action === 'down') down(bench)
    else await change(bench, action, name)
  }
} catch (error) {
  console.error(error.message)
  process.exit(1)
}
