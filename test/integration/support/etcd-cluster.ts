/**
 * A real etcd cluster on loopback, for tests. Every member is a child process with its own folder; `close` ends them
 * all and removes the folders. A test that was itself killed leaves no etcd behind for long: members are ended when
 * this process exits.
 */
import { execFile, execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process'
import fs from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { serveEtcd } from '../../recipes/etcd'
import type { Command } from '../../recipes/place'
import { freePorts } from './ports'
import { until } from './until'
import { installed } from '../engines/support/servers'

export const etcdVersion = (): string | undefined =>
  /Version: (\S+)/.exec(spawnSync('etcd', ['--version'], { encoding: 'utf8' }).stdout)?.[1]

export interface EtcdFiles {
  readonly ca: string
  readonly serverCertificate: string
  readonly serverKey: string
  readonly clientCertificate: string
  readonly clientKey: string
}

export interface EtcdOptions {
  readonly members?: number
  /** A version before 3.4, in place of the one on the PATH. */
  readonly oldProgram?: string
  readonly tls?: EtcdFiles
  /** Members show each other its server certificate. */
  readonly peerTls?: EtcdFiles
  /** Clients must show a certificate of the CA. */
  readonly clientCertificates?: boolean
  /** An election after 2.5 s of silence instead of 0.5 s: a busy machine deposes nobody. */
  readonly isCalm?: boolean
  /** In place of either. */
  readonly electionMs?: number
  readonly quotaBytes?: number
  /** The name by which members tell clients to reach them; left out: the address that they listen on. */
  readonly advertisedHost?: string
  /** Members reach each other at the same ports of this host, where `open` has to make something listen. */
  readonly peersThrough?: { readonly host: string; open(ports: readonly number[]): void }
}

export interface EtcdMemberProcess {
  readonly name: string
  readonly clientPort: number
  readonly peerPort: number
  /** host:port */
  readonly endpoint: string
  readonly directory: string
  process: ChildProcess | null
}

const ETCD = process.env['ETCD_BINARY'] ?? 'etcd'
const READY_TIMEOUT_MS = 30_000
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024

export const etcdInstalled = (): boolean => installed('etcd-server etcd-client openssl', ETCD, 'etcdctl', 'openssl')

export class EtcdTestCluster {
  readonly members: EtcdMemberProcess[] = []
  readonly directory: string
  readonly options: EtcdOptions
  readonly token = `quorate-test-${String(process.pid)}-${Math.random().toString(36).slice(2)}`
  #login: readonly string[] = []
  readonly #onExit = (): void => {
    this.#killAll()
  }

  private constructor(options: EtcdOptions) {
    this.options = options
    this.directory = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-etcd-'))
    process.once('exit', this.#onExit)
  }

  static async start(options: EtcdOptions = {}): Promise<EtcdTestCluster> {
    const cluster = new EtcdTestCluster(options)
    const count = options.members ?? 3
    const ports = await freePorts(count * 2)
    for (let i = 0; i < count; i += 1) cluster.#add(`n${String(i + 1)}`, ports[i * 2] ?? 0, ports[i * 2 + 1] ?? 0)
    options.peersThrough?.open(cluster.members.map(({ peerPort }) => peerPort))
    for (const member of cluster.members) cluster.spawn(member, 'new')
    try {
      await cluster.ready()
    } catch (error) {
      await cluster.close()
      throw error
    }
    return cluster
  }

  get endpoints(): string[] {
    return this.members.map((member) => member.endpoint)
  }

  member(name: string): EtcdMemberProcess {
    const found = this.members.find((member) => member.name === name)
    if (found === undefined) throw new Error(`no member ${name}`)
    return found
  }

  /** Until every running member takes writes. */
  async ready(): Promise<void> {
    await until(
      'etcd takes writes',
      READY_TIMEOUT_MS,
      () => this.ctl(['endpoint', 'health', '--command-timeout=2s']).status === 0,
    )
  }

  spawn(member: EtcdMemberProcess, state: 'new' | 'existing', flags: readonly string[] = []): void {
    const scheme = this.options.tls === undefined ? 'http' : 'https'
    const client = `${scheme}://${member.endpoint}`
    const advertised =
      this.options.advertisedHost === undefined
        ? client
        : `${scheme}://${this.options.advertisedHost}:${String(member.clientPort)}`
    const { peerTls } = this.options
    const peer = (each: EtcdMemberProcess, host = this.options.peersThrough?.host ?? '127.0.0.1'): string =>
      `${peerTls ? 'https' : 'http'}://${host}:${String(each.peerPort)}`
    const tls = this.options.tls
    const serve = ([program, ...argv]: Command): void => {
      const log = fs.openSync(path.join(this.directory, `${member.name}.log`), 'a')
      member.process = spawn(program, argv, { stdio: ['ignore', log, log] })
      fs.closeSync(log)
    }
    const place = { name: member.name, serve }
    serveEtcd(place, {
      program: this.options.oldProgram ?? ETCD,
      clientUrl: client,
      advertisedClientUrl: advertised,
      listenPeerUrl: peer(member, '127.0.0.1'),
      peers: Object.fromEntries(this.members.map((each) => [each.name, peer(each)])),
      flags: [
        '--data-dir',
        member.directory,
        '--initial-cluster-state',
        state,
        '--initial-cluster-token',
        this.token,
        '--heartbeat-interval',
        '50',
        '--election-timeout',
        String(this.options.electionMs ?? (this.options.isCalm === true ? 2_500 : 500)),
        ...(this.options.oldProgram === undefined ? ['--logger', 'zap'] : []),
        ...(this.options.quotaBytes === undefined ? [] : ['--quota-backend-bytes', String(this.options.quotaBytes)]),
        ...(tls === undefined
          ? []
          : ['--cert-file', tls.serverCertificate, '--key-file', tls.serverKey, '--trusted-ca-file', tls.ca]),
        ...(this.options.clientCertificates === true ? ['--client-cert-auth'] : []),
        ...(peerTls === undefined
          ? []
          : [
              `--peer-cert-file=${peerTls.serverCertificate}`,
              `--peer-key-file=${peerTls.serverKey}`,
              `--peer-trusted-ca-file=${peerTls.ca}`,
              '--peer-client-cert-auth',
            ]),
        ...flags,
      ],
    })
  }

  /**
   * Turns authentication on, with the users root and quorate. Each has its name for a password, and quorate has no
   * role.
   */
  enableAuth(): void {
    const commands = [
      'user add root:root',
      'role add root',
      'user grant-role root root',
      'user add quorate:quorate',
      'auth enable',
    ]
    for (const command of commands) this.must(command)
    this.#login = ['--user', 'root:root']
  }

  /** Runs a command of etcdctl whose words hold no spaces, and throws if it fails. */
  must(command: string): string {
    const { status, stdout, stderr } = this.ctl(command.split(' '))
    if (status !== 0) throw new Error(`etcdctl ${command}: ${stderr}`)
    return stdout
  }

  /** Runs etcdctl against one member, and does not block. Null if it fails or takes 2 s. */
  ctlAt({ endpoint }: Pick<EtcdMemberProcess, 'endpoint'>, ...argv: readonly string[]): Promise<string | null> {
    return new Promise((resolve) => {
      const all = [...this.#accessFlags([{ endpoint }]), '--dial-timeout=2s', '--command-timeout=2s', ...argv]
      execFile('etcdctl', all, { timeout: 20_000, maxBuffer: OUTPUT_BYTES_MAX }, (error, stdout) => {
        resolve(error === null ? stdout : null)
      })
    })
  }

  /** The leader first, then the other members that run. */
  byRank(): Promise<EtcdMemberProcess[]> {
    return until('a leader', READY_TIMEOUT_MS, async () => {
      const running = this.members.filter((member) => member.process !== null)
      const states = await Promise.all(running.map((member) => this.ctlAt(member, 'endpoint', 'status')))
      const leader = running.find((_, at) => states[at]?.split(', ')[4] === 'true')
      return leader !== undefined && [leader, ...running.filter((member) => member !== leader)]
    })
  }

  /** The file of its first entries. */
  walOf(name: string): string {
    return path.join(this.member(name).directory, 'member/wal/0000000000000000-0000000000000000.wal')
  }

  /** Writes until the quota refuses it. */
  async fill(): Promise<void> {
    const value = 'x'.repeat(1_000_000)
    await until('the quota is reached', 60_000, () =>
      this.ctl(['put', 'fill'], value).stderr.includes('database space exceeded'),
    )
  }

  /** Returns a further member that is neither added nor started. */
  async reserve(name: string): Promise<EtcdMemberProcess> {
    const [clientPort = 0, peerPort = 0] = await freePorts(2)
    return this.#add(name, clientPort, peerPort)
  }

  /** Adds a learner and starts it. */
  async addLearner(name: string): Promise<EtcdMemberProcess> {
    const member = await this.reserve(name)
    // Membership changes are refused for some seconds after a start ("unhealthy cluster").
    await until(
      'the learner is taken in',
      30_000,
      () =>
        this.ctl(['member', 'add', name, '--learner', `--peer-urls=http://127.0.0.1:${String(member.peerPort)}`])
          .status === 0,
    )
    // It exits with "member count is unequal" if the peer that it asks has not applied the change yet.
    await until('the learner to join', READY_TIMEOUT_MS, () => {
      if (this.pidOf(name) === null) this.spawn(member, 'existing')
      return fs.existsSync(this.walOf(name))
    })
    return member
  }

  /** Null unless it runs. */
  pidOf(name: string): number | null {
    const child = this.member(name).process
    return child?.exitCode === null && child.signalCode === null ? (child.pid ?? null) : null
  }

  /** SIGKILL; resolves once the process is gone. */
  async kill(name: string): Promise<void> {
    const member = this.member(name)
    const [child, pid] = [member.process, this.pidOf(name)]
    member.process = null
    if (child === null || pid === null) return
    const gone = new Promise((resolve) => {
      child.once('exit', resolve)
    })
    child.kill('SIGKILL')
    await gone
  }

  signal(name: string, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.member(name).process?.kill(signal)
  }

  /** Resolves once every thread has stopped. Until then, one that the signal has not reached may still answer. */
  async hang(name: string): Promise<void> {
    this.signal(name, 'SIGSTOP')
    const tasks = `/proc/${String(this.member(name).process?.pid)}/task`
    const isStopped = (task: string): boolean => /^State:\s*T/m.test(fs.readFileSync(`${tasks}/${task}/status`, 'utf8'))
    await until(
      `${name} to stop`,
      READY_TIMEOUT_MS,
      () => !fs.existsSync(tasks) || fs.readdirSync(tasks).every(isStopped),
    )
  }

  restart(name: string, flags: readonly string[] = []): void {
    this.spawn(this.member(name), 'existing', flags)
  }

  /** etcdctl against the members that run. */
  ctl(
    argv: readonly string[],
    input?: string,
  ): { readonly status: number | null; readonly stdout: string; readonly stderr: string } {
    const running = this.members.filter((member) => member.process !== null && member.name.startsWith('n'))
    const done = spawnSync('etcdctl', [...this.#accessFlags(running), ...argv], {
      encoding: 'utf8',
      env: { ...process.env, ETCDCTL_API: '3' },
      timeout: 20_000,
      ...(input === undefined ? {} : { input }),
    })
    return { status: done.status, stdout: done.stdout, stderr: done.stderr }
  }

  async close(): Promise<void> {
    for (const member of this.members) {
      if (member.process !== null) this.signal(member.name, 'SIGCONT')
      await this.kill(member.name)
    }
    process.off('exit', this.#onExit)
    fs.rmSync(this.directory, { recursive: true, force: true })
  }

  #accessFlags(members: readonly Pick<EtcdMemberProcess, 'endpoint'>[]): string[] {
    const { tls } = this.options
    return [
      '--endpoints',
      members.map(({ endpoint }) => `${tls === undefined ? 'http' : 'https'}://${endpoint}`).join(','),
      ...(tls === undefined ? [] : ['--cacert', tls.ca, '--cert', tls.clientCertificate, '--key', tls.clientKey]),
      ...this.#login,
    ]
  }

  #add(name: string, clientPort: number, peerPort: number): EtcdMemberProcess {
    const member = {
      name,
      clientPort,
      peerPort,
      endpoint: `127.0.0.1:${String(clientPort)}`,
      directory: path.join(this.directory, name),
      process: null,
    }
    this.members.push(member)
    return member
  }

  #killAll(): void {
    for (const member of this.members) member.process?.kill('SIGKILL')
    fs.rmSync(this.directory, { recursive: true, force: true })
  }
}

/** A CA, a server certificate for loopback and a client certificate, made with the openssl command. */
export function makeCertificates(directory: string, options: { readonly serverDays?: number } = {}): EtcdFiles {
  fs.mkdirSync(directory, { recursive: true })
  const file = (name: string): string => path.join(directory, name)
  const openssl = (...argv: string[]): void => {
    execFileSync('openssl', argv, { stdio: 'pipe' })
  }
  const key = (name: string): void => {
    openssl('ecparam', '-name', 'prime256v1', '-genkey', '-noout', '-out', file(`${name}.key`))
  }
  key('ca')
  openssl(
    'req',
    '-x509',
    '-new',
    '-key',
    file('ca.key'),
    '-days',
    '3650',
    '-subj',
    '/CN=Test CA',
    '-out',
    file('ca.pem'),
  )
  const issue = (name: string, subject: string, extensions: string, days: number): void => {
    key(name)
    fs.writeFileSync(file(`${name}.ext`), extensions)
    openssl('req', '-new', '-key', file(`${name}.key`), '-subj', subject, '-out', file(`${name}.csr`))
    openssl(
      'x509',
      '-req',
      '-in',
      file(`${name}.csr`),
      '-CA',
      file('ca.pem'),
      '-CAkey',
      file('ca.key'),
      '-CAcreateserial',
      '-days',
      String(days),
      '-extfile',
      file(`${name}.ext`),
      '-out',
      file(`${name}.pem`),
    )
  }
  issue(
    'server',
    '/CN=etcd',
    'subjectAltName=IP:127.0.0.1,DNS:etcd.test\nextendedKeyUsage=serverAuth,clientAuth\n',
    options.serverDays ?? 3650,
  )
  issue('client', '/CN=quorate', 'extendedKeyUsage=clientAuth\n', 3650)
  return {
    ca: file('ca.pem'),
    serverCertificate: file('server.pem'),
    serverKey: file('server.key'),
    clientCertificate: file('client.pem'),
    clientKey: file('client.key'),
  }
}
