/** The two kinds of machine on which a proxy runs. */
import { execFile } from 'node:child_process'
import { lookup } from 'node:dns/promises'
import { connect, isIP } from 'node:net'
import { bySurface, errorText, t, TextError, textOf } from '#core/base'
import { shellQuote, type Connection, type SshConnectionPool } from '#main/ssh'
import { runScript } from '#main/ssh/run-script'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { RouteError, type ProxyHost } from './ports'

const SCRIPT_TIMEOUT_MS = 20_000
const DIAL_TIMEOUT_MS = 3_000
const TIMED_OUT = t`the connection timed out`
/** A proxy outlives the console, and must not hold the secrets of its environment. */
const INHERITED = ['PATH', 'HOME', 'QUORATE_HAPROXY']

export const LOCAL_HOST: ProxyHost = {
  name: t`the console's machine`,
  run: (script) =>
    new Promise((resolve, reject) => {
      if (process.platform === 'win32')
        throw new RouteError('no-haproxy', t`HAProxy does not run on Windows.`, t`Run the route on an SSH host.`)
      const env = Object.fromEntries(INHERITED.map((name) => [name, process.env[name]]))
      const child = execFile('/bin/sh', { env, timeout: SCRIPT_TIMEOUT_MS }, (error, stdout, stderr) => {
        const exitCode = error ? error.code : 0
        if (typeof exitCode === 'number') resolve({ exitCode, output: stdout + stderr })
        else reject(new TextError(t`A command for HAProxy did not finish (${exitCode ?? error?.signal ?? ''}).`))
      })
      child.stdin?.on('error', () => undefined).end(`{\n${script}\n} </dev/null\n`)
    }),
  dial: (to) =>
    new Promise((resolve) => {
      const socket = connect({ ...to, timeout: DIAL_TIMEOUT_MS })
      socket.once('connect', () => resolve(socket.setTimeout(0)))
      socket.once('timeout', () => socket.destroy(new TextError(TIMED_OUT)))
      socket.on('error', (error) => resolve(errorText(error)))
    }),
  lookUp: async (name) => (await lookup(name, { all: true }).catch(() => [])).map(({ address }) => address),
}

export function sshHost(name: string, network: () => Pick<SshConnectionPool, 'connect'>): ProxyHost {
  async function connection(): Promise<Connection> {
    const connected = await network().connect(name)
    if (connected.ok) return connected.value
    const check = bySurface(`Check it with: quorate ssh-debug ${name}`, t`Check ${name} on the Hosts page.`)
    throw new RouteError(
      'host-unreachable',
      textOf(connected.error, 'message'),
      textOf(connected.error, 'hint') ?? check,
    )
  }
  const run: ProxyHost['run'] = async (script) =>
    runScript(await connection(), script, AbortSignal.timeout(SCRIPT_TIMEOUT_MS))
  return {
    name,
    run,
    async dial(to) {
      const dialling = (await connection()).dial(to)
      const dialled = await withTimeoutOr(dialling, DIAL_TIMEOUT_MS, null)
      if (dialled) return dialled.ok ? dialled.value.on('error', () => undefined) : textOf(dialled.error, 'message')
      void dialling.then((late) => late.ok && late.value.destroy())
      return TIMED_OUT
    },
    async lookUp(wanted) {
      const { output } = await run(`getent -- ahosts ${shellQuote(wanted)}`)
      return output.split(/\s+/).filter((word) => isIP(word) !== 0)
    },
  }
}
