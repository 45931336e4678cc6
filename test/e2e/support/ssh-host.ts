/**
 * An SSH server that any user can start: it lets one user in by password, and runs commands with a home folder of its
 * own.
 */
import { execFile, spawn } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { appendFileSync, cpSync, mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { connect, type AddressInfo, type NetConnectOpts } from 'node:net'
import path from 'node:path'
import { promisify } from 'node:util'
import ssh2 from 'ssh2'
import { root, temporaryFolder } from './places'

export interface SshHost {
  /** For `ssh -F`. It knows the host as `db1` and as `db2`, and no key of it. */
  readonly config: string
  readonly home: string
  readonly port: number
  readonly knownHosts: string
  /** Ends every connection and takes no new one; or listens again. */
  away(isAway: boolean): Promise<void>
  close(): Promise<void>
}

/** A user who needs no password. */
const DEPLOYER = 'deploy'

export async function startSshHost(password: string): Promise<SshHost> {
  const folder = temporaryFolder('ssh')
  const home = path.join(folder, 'home')
  mkdirSync(home)
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 3072,
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
    publicKeyEncoding: { type: 'pkcs1', format: 'pem' },
  })
  const clients = new Set<ssh2.Connection>()
  // Clients ask only OpenSSH to forward UNIX sockets.
  const server = new ssh2.Server({ hostKeys: [privateKey], ident: 'OpenSSH_9.2' }, (client) => {
    clients.add(client)
    client.on('error', () => undefined).on('close', () => clients.delete(client))
    client.on('authentication', (login) =>
      login.username === DEPLOYER || (login.method === 'password' && login.password === password)
        ? login.accept()
        : login.reject(['password']),
    )
    const forward = (to: NetConnectOpts, accept: () => ssh2.ServerChannel, reject: () => void): void => {
      const socket = connect(to, () =>
        socket
          .off('error', reject)
          .pipe(accept().once('close', () => socket.destroy()))
          .pipe(socket),
      )
      socket.on('error', () => undefined).once('error', reject)
    }
    client.on('tcpip', (accept, reject, { destIP, destPort }) =>
      forward({ host: destIP, port: destPort }, accept, reject),
    )
    client.on('openssh.streamlocal', (accept, reject, { socketPath }) => forward({ path: socketPath }, accept, reject))
    client.on('session', (accept) =>
      accept().on('exec', (start, _reject, { command }) => {
        const channel = start()
        const child = spawn('/bin/sh', ['-c', command], {
          cwd: home,
          env: { ...process.env, HOME: home, SSH_CONNECTION: '127.0.0.1 1 127.0.0.1 22' },
        })
        channel.pipe(child.stdin)
        child.stdout.pipe(channel, { end: false })
        child.stderr.pipe(channel.stderr, { end: false })
        child.stdin.on('error', () => undefined)
        // Only now has everything been read that it wrote.
        child.on('close', (code) => {
          channel.exit(code ?? 1)
          channel.end()
        })
      }),
    )
  })
  const listen = (port: number): Promise<void> =>
    new Promise((resolve) => void server.listen(port, '127.0.0.1', resolve))
  const stop = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve())
      for (const client of clients) client.end()
    })
  await listen(0)
  const { port } = server.address() as AddressInfo
  const config = path.join(folder, 'ssh_config')
  writeFileSync(
    config,
    `Host db2
  HostKeyAlias db2
  User other
Host db1 db2
  HostName 127.0.0.1
  Port ${port}
  User ops
  IdentityFile none
  IdentityAgent none
  UserKnownHostsFile ${folder}/known_hosts
  GlobalKnownHostsFile /dev/null
  StrictHostKeyChecking ask
`,
  )
  return {
    config,
    home,
    port,
    knownHosts: path.join(folder, 'known_hosts'),
    away: (isAway) => (isAway ? stop() : listen(port)),
    close: stop,
  }
}

/**
 * Leaves a cluster on the host, made by the command line of the previous release with data and known hosts of its own.
 */
export async function createWithOlderRelease(host: SshHost, name: string): Promise<void> {
  const folder = temporaryFolder('older')
  const at = (file: string): string => path.join(folder, file)
  cpSync(path.join(root, 'out/main'), at('out/main'), { recursive: true })
  symlinkSync(path.join(root, 'node_modules'), at('node_modules'))
  appendFileSync(at('out/main/agent.js'), '\n// The release before.\n')
  writeFileSync(at('package.json'), '{"type":"module","version":"0.7.0"}')
  // Until the next release has its number, only the time of a build tells which is newer.
  utimesSync(at('out/main/agent.js'), 0, 0)
  writeFileSync(at('ssh_config'), `User ${DEPLOYER}\nUserKnownHostsFile ${at('known_hosts')}\nInclude ${host.config}\n`)
  await promisify(execFile)(process.execPath, [
    at('out/main/cli.js'),
    'cluster',
    'up',
    name,
    '--nodes',
    '3',
    '--hosts',
    'db1',
    '--accept-new',
    '--ssh-config',
    at('ssh_config'),
    '--data',
    at('data'),
  ])
}
