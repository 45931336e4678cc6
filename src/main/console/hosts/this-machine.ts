/** Runs the scripts for members on the console's own machine as an SSH server would, once the user has allowed that. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { THIS_MACHINE, bySurface, errorText, fail, ok, t, type Result } from '#core/base'
import { ProcessStream, scriptLine, SHELL_COMMAND, type RemoteProcess, type SshConnectionPool } from '#main/ssh'
import type { SshErrorCode } from '#contract/ssh-connection'
import { isLocalUser, type Caller } from '#wire/handlers'

/** The part of a connection that runs scripts. */
export interface HostShell {
  readonly transport: string
  run(script: string): Promise<Result<RemoteProcess, SshErrorCode>>
}

export interface HostShells extends Pick<SshConnectionPool, 'isConnected'> {
  connect(host: string): Promise<Result<HostShell, SshErrorCode>>
}

interface Ports {
  /** True if a member's saved or declared host access names this machine. */
  readonly isInUse: () => boolean
  /** Asks outside any page. Only the desktop app can. */
  readonly confirm: ((lines: string, host: string) => Promise<boolean>) | undefined
}

/** The console's other variables may hold secrets, which a server that a script starts would inherit. */
const LOGIN_VARIABLES = ['PATH', 'HOME', 'USER', 'LOGNAME', 'LANG', 'TZ', 'XDG_RUNTIME_DIR', 'DBUS_SESSION_BUS_ADDRESS']
const STDERR_CHARACTERS_MAX = 4_096

const NOT_ALLOWED = fail(
  'refused',
  t`Access to this machine’s processes and logs was not approved.`,
  bySurface(
    'Run the command on the server itself, or use its configuration file.',
    t`Approve the access when the desktop app prompts you. On a server, access can be allowed only on the command line or in the configuration file.`,
  ),
)

const run: HostShell['run'] = async (script) => {
  const env = Object.fromEntries(LOGIN_VARIABLES.map((name) => [name, process.env[name]]))
  // In a process group of its own, a script can be ended with its children, and Ctrl-C spares the servers it starts.
  const child = spawn('/bin/sh', ['-c', SHELL_COMMAND], { env, cwd: '/', detached: true })
  try {
    await once(child, 'spawn')
  } catch (error) {
    return fail('not-reached', t`This machine’s shell could not be started: ${errorText(error)}.`)
  }
  child.unref()
  let stderr = ''
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => (stderr = (stderr + text).slice(-STDERR_CHARACTERS_MAX)))
  // Closing an SSH channel sends no signal either.
  const stream = new ProcessStream(child, () => child.stdio.forEach((pipe) => pipe?.destroy()))
  stream.write(scriptLine(script))
  return ok({ stream, stderrTail: () => stderr })
}

export class ThisMachine {
  readonly #ports: Ports
  #isApproved = false
  #prompt: Promise<boolean> | undefined

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** True for this machine's terminal and the desktop app. */
  mayAsk(caller: Caller): boolean {
    return process.platform !== 'win32' && isLocalUser(caller) && ['terminal', 'window'].includes(caller.channel)
  }

  /** Allows detection. A request from the terminal is consent, and the desktop app asks once. */
  async request(caller: Caller): Promise<Result<null, 'refused'>> {
    if (!this.mayAsk(caller)) return NOT_ALLOWED
    if (caller.channel === 'window' && !this.#isAllowed) {
      this.#prompt ??= this.#ports.confirm?.(THIS_MACHINE, THIS_MACHINE).finally(() => (this.#prompt = undefined))
      if (!(await this.#prompt)) return NOT_ALLOWED
    }
    this.#isApproved = true
    return ok(null)
  }

  /** Adds this machine to the hosts of an SSH configuration. */
  among(hosts: HostShells): HostShells {
    return {
      isConnected: (host) => hosts.isConnected(host),
      connect: async (host) => {
        if (host !== THIS_MACHINE) return hosts.connect(host)
        return this.#isAllowed ? ok({ transport: 'sh', run }) : NOT_ALLOWED
      },
    }
  }

  get #isAllowed(): boolean {
    return this.#isApproved || this.#ports.isInUse()
  }
}
