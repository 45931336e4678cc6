/** Runs the program that a kubeconfig names to obtain credentials, once the user has allowed it. */
import path from 'node:path'
import * as v from 'valibot'
import type { HostCommand } from '#contract/hosts'
import { bySurface, fail, KUBERNETES_SCHEME, ok, t, type Result, type Text } from '#core/base'
import { IN_BACKGROUND, killTree, spawnProgram } from '../programs'
import { quote, type Attempt } from './failure'
import type { Context, ExecPlugin } from './kubeconfig'

export const PLUGIN_TIMEOUT_MS = 15_000
const OUTPUT_BYTES_MAX = 1024 * 1024
const SECRET_NAME = /secret|token$|password|key$/i

/** Asks whether commands may run on this machine from now on. */
export type Consent = (prompt: { readonly host: string; readonly commands: readonly HostCommand[] }) => Promise<boolean>

export interface PluginCredentials {
  readonly token: string
  readonly certificate: string
  readonly key: string
  /** Infinity if they are valid until they are rejected. */
  readonly expiresAtMs: number
}

const text = v.nullish(v.string(), '')
const credentialSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    status: v.object({
      token: v.pipe(text, v.trim(), v.regex(/^[ -~]*$/)),
      clientCertificateData: text,
      clientKeyData: text,
      expirationTimestamp: text,
    }),
  }),
  v.check(({ status }) => status.token !== '' || status.clientCertificateData !== ''),
)

/** Returns the command with its environment, as the user approves it. The text is stored, so secrets are masked. */
export function describeCommand({ command, args, env }: Pick<ExecPlugin, 'command' | 'args' | 'env'>): string {
  const words = [...env.map(({ name, value }) => `${name}=${value}`), command, ...args]
  return words
    .map((word, at) => {
      const [name = '', value] = word.split('=')
      const previous = words[at - 1] ?? ''
      if (value !== undefined && SECRET_NAME.test(name)) return `${name}=…`
      if (/^--[^=]+$/.test(previous) && SECRET_NAME.test(previous) && !word.startsWith('-')) return '…'
      return /^[\w@%+=:,./-]+$/.test(word) ? word : JSON.stringify(word)
    })
    .join(' ')
}

function execInfoOf({ apiVersion, provideClusterInfo }: ExecPlugin, context: Context): string {
  const cluster = {
    server: context.server.href.replace(/\/$/, ''),
    'tls-server-name': context.serverName || undefined,
    'insecure-skip-tls-verify': !context.isVerified || undefined,
    'certificate-authority-data': Buffer.from(context.ca).toString('base64') || undefined,
    'proxy-url': context.proxy?.href,
    config: context.execConfig,
  }
  const spec = { interactive: false, ...(provideClusterInfo && { cluster }) }
  return JSON.stringify({ apiVersion, kind: 'ExecCredential', spec })
}

export interface PluginOptions {
  readonly mayRun: Consent
  readonly environment: NodeJS.ProcessEnv
  readonly timeoutMs: number
  /** Ends a running plug-in. */
  readonly signal: AbortSignal
}

const subjectOf = ({ command }: ExecPlugin, { name }: Context): Text =>
  t`The exec plug-in ${path.basename(command)} of context ${name}`

const notStarted = (plugin: ExecPlugin, context: Context, error: unknown): Result<never, 'plugin-failed'> =>
  fail(
    'plugin-failed',
    t`${subjectOf(plugin, context)} cannot be started (${(error as NodeJS.ErrnoException).code ?? t`unknown error`}).`,
    quote(plugin.installHint)
      ? `${quote(plugin.installHint)}.`
      : t`Install the plug-in, or specify its full path in the kubeconfig.`,
  )

async function readOutput(
  plugin: ExecPlugin,
  context: Context,
  { environment, timeoutMs, signal }: PluginOptions,
): Promise<Result<string, 'plugin-failed'>> {
  const { command, args, env, file } = plugin
  const subject = subjectOf(plugin, context)
  const logIn = t`Run \`kubectl --context ${context.name} version\` in a terminal, and log in if prompted.`
  const child = spawnProgram(
    path.basename(command) === command ? command : path.resolve(path.dirname(file), command),
    args,
    {
      env: {
        ...environment,
        ...Object.fromEntries(env.map(({ name, value }) => [name, value])),
        KUBERNETES_EXEC_INFO: execInfoOf(plugin, context),
      },
      stdio: ['ignore', 'pipe', 'pipe'],
      ...IN_BACKGROUND,
    },
  )
  return new Promise((resolve) => {
    let [output, errors] = ['', '']
    const finish = (result: Result<string, 'plugin-failed'>): void => {
      clearTimeout(timer)
      signal.removeEventListener('abort', onAbort)
      resolve(result)
    }
    const stop = (message: Text): void => {
      killTree(child)
      for (const stream of [child.stdout, child.stderr]) stream.destroy()
      finish(fail('plugin-failed', message, logIn))
    }
    const onAbort = (): void => stop(t`${subject} was stopped.`)
    const timer = setTimeout(
      stop,
      timeoutMs,
      t`${subject} did not finish within ${timeoutMs / 1000} s, and was stopped.`,
    )
    signal.addEventListener('abort', onAbort)
    child.stdout.setEncoding('utf8').on('data', (part: string) => {
      if ((output += part).length > OUTPUT_BYTES_MAX) stop(t`${subject} printed more than 1 MiB, and was stopped.`)
    })
    child.stderr.setEncoding('utf8').on('data', (part: string) => (errors = (errors + part).slice(-OUTPUT_BYTES_MAX)))
    child.on('error', (error) => finish(notStarted(plugin, context, error)))
    child.on('close', (exitCode, signalName) => {
      const reason =
        quote(errors.trim().split('\n').at(-1) ?? '') || t`it exited with ${String(exitCode ?? signalName)}`
      finish(exitCode === 0 ? ok(output) : fail('plugin-failed', t`${subject} failed: ${reason}.`, logIn))
    })
  })
}

export async function runPlugin(
  plugin: ExecPlugin,
  context: Context,
  options: PluginOptions,
): Promise<Attempt<PluginCredentials>> {
  const { file, line, interactiveMode } = plugin
  if (interactiveMode === 'Always' || JSON.stringify([plugin.command, plugin.args, plugin.env]).includes('\\u0000'))
    return fail(
      'plugin-failed',
      interactiveMode === 'Always'
        ? t`The exec plug-in of context ${context.name} needs a terminal.`
        : t`The exec plug-in of context ${context.name} has an invalid command.`,
      t`Use a context with a token, a certificate, or a plug-in that runs without input.`,
    )
  const command: HostCommand = { option: 'exec', text: describeCommand(plugin), file, line }
  if (!(await options.mayRun({ host: `${KUBERNETES_SCHEME}${context.name}`, commands: [command] })))
    return fail(
      'commands-refused',
      t`Context ${context.name} needs to run a command on this computer, but the command has not been allowed: ${command.text} (${file}, line ${line}).`,
      bySurface(
        'Read it. If it is yours, allow it in the window, with --allow-commands, or with allowCommands in the configuration file.',
        t`Review the command. If it is yours, allow it when the desktop app prompts you. On a server, set allowCommands in the configuration file.`,
      ),
    )
  const output = options.signal.aborted
    ? ok('')
    : await readOutput(plugin, context, options).catch((error: unknown) => notStarted(plugin, context, error))
  if (!output.ok) return output
  const parsed = v.safeParse(credentialSchema, output.value)
  if (!parsed.success)
    return fail(
      'plugin-failed',
      t`The exec plug-in of context ${context.name} printed no token or certificate.`,
      t`The plug-in must print an ExecCredential as JSON. Try the context with kubectl.`,
    )
  const { token, clientCertificateData, clientKeyData, expirationTimestamp } = parsed.output.status
  const expiresAtMs = Date.parse(expirationTimestamp) || Infinity
  return ok({ token, certificate: clientCertificateData, key: clientKeyData, expiresAtMs })
}
