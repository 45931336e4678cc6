/** `quorate hosts` and `quorate ssh-debug`: the hosts of the SSH configuration. */
import { Command } from 'commander'
import { isKubernetesAddress, KUBERNETES_SCHEME, ok, toPublicJson, type Failure, type Result } from '#core/base'
import { Kubernetes } from '../kubernetes'
import {
  commandsIn,
  listHosts,
  resolveWithoutCommands,
  openConnectionPool,
  traceStep,
  type HostSettings,
  type Step,
  type Transport,
} from '../ssh'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { localOnly, isRemote } from './running-console'
import { createTerminalPrompts } from './ssh-prompts'
import { EXIT, EXIT_CODES_HELP } from './exit-codes'
import { exitCodeOf, failed, printed, type Outcome, type Finish } from './outcome'
import { JSON_VERSION } from '../public-json/version'
import { acceptNewOption, allowCommandsOption, sshConfigOption, sshOptions, type SshFlags } from './ssh-options'
import { formatTable } from './columns'
import { kubeconfigOf, kubeconfigOption } from './tunnels'
import { whatRuns } from './what-runs'
import { jsonOption } from './flags'

const configOf = (flags: SshFlags): string | null => sshOptions(flags).sshConfig ?? null

interface HostRow extends Pick<HostSettings, 'name' | 'user' | 'address' | 'port'> {
  readonly via: readonly string[]
  /** Null if the host was resolved. */
  readonly failure: Failure | null
}

async function rowOf(name: string, configFile: string | null, program?: null): Promise<HostRow> {
  const found = await resolveWithoutCommands(name, configFile, program)
  if (!found.ok) return { name, user: '', address: '', port: 0, via: [], failure: found.error }
  const { user, address, port, via, proxyCommand } = found.value
  return { name, user, address, port, via: proxyCommand === null ? via : ['command'], failure: null }
}

async function runListHosts(name: string | undefined, flags: SshFlags & { readonly json?: boolean }): Promise<Outcome> {
  const configFile = configOf(flags)
  const names: Result<readonly string[]> = name === undefined ? await listHosts({ configFile }) : ok([name])
  if (!names.ok) return failed(names.error)
  const hosts = await Promise.all(
    names.value.map((each) => rowOf(each, configFile, name === undefined ? null : undefined)),
  )
  const [first] = hosts
  if (name !== undefined && first !== undefined && first.failure !== null) return failed(first.failure)
  if (flags.json === true) {
    return printed(
      toPublicJson(
        {
          version: JSON_VERSION,
          hosts: hosts.map(({ failure, ...host }) => ({ ...host, state: failure === null ? 'resolved' : 'failed' })),
        },
        2,
      ),
    )
  }
  if (hosts.length === 0)
    return printed(
      'There are no hosts in your SSH configuration (~/.ssh/config). Add one there to use it with both `ssh` and Quorate.',
    )
  return printed(
    formatTable([
      ['HOST', 'ADDRESS', 'USER', 'THROUGH'],
      ...hosts.map(({ name: host, address, port, user, via, failure }) => [
        host,
        failure === null ? `${address}:${String(port)}` : failure.message,
        user,
        via.join(', '),
      ]),
    ]),
  )
}

type HostsFlags = SshFlags & { readonly json?: boolean; readonly whatRuns?: boolean; readonly kubeconfig?: string }

/** Lists the contexts of the kubeconfig, or resolves one. Contacts no server. */
async function listContexts(address: string, kubeconfig: string | null): Promise<Outcome> {
  const kubernetes = new Kubernetes({ mayRun: () => Promise.resolve(false) })
  const scope = address === KUBERNETES_SCHEME ? null : await kubernetes.resolve(address, kubeconfig)
  if (scope?.ok === false) return failed(scope.error)
  const contexts = scope ? ok([scope.value.context]) : await kubernetes.contexts(kubeconfig)
  if (!contexts.ok) return failed(contexts.error)
  const text = contexts.value.map((name) => `${KUBERNETES_SCHEME}${name}`).join('\n')
  return printed(text || 'There are no contexts in your kubeconfig.', EXIT.ok, { contexts: contexts.value })
}

async function runHosts(name: string | undefined, flags: HostsFlags, environment: NodeJS.ProcessEnv): Promise<Outcome> {
  if (flags.kubeconfig !== undefined && !isKubernetesAddress(name))
    return failed({
      code: 'usage',
      message: '--kubeconfig requires a Kubernetes context.',
      hint: 'Specify the context as k8s://CONTEXT.',
    })
  if (name === undefined)
    return flags.whatRuns === true
      ? failed({ code: 'usage', message: '--what-runs needs a host.', hint: 'Specify the host.' })
      : runListHosts(name, flags)
  const route = { via: name, ...sshOptions(flags), ...kubeconfigOf({ via: name }, flags.kubeconfig, environment) }
  if (flags.whatRuns === true) return whatRuns(route, flags)
  return isKubernetesAddress(name) ? listContexts(name, route.kubeconfig ?? null) : runListHosts(name, flags)
}

export function hostsCommand(environment: NodeJS.ProcessEnv): Command {
  return defineCommand({
    name: 'hosts',
    description: 'list the hosts in your SSH configuration and their routes',
    options: () => [sshConfigOption(), kubeconfigOption()],
    async run(context: Context<HostsFlags & { readonly members?: boolean }>, name?: string) {
      if (context.flags.members) return (await import('./host-members')).listHostMembers(context, name)
      return isRemote()
        ? failed(localOnly('Without --members, `quorate hosts`'))
        : runHosts(name, context.flags, environment)
    },
  })
    .argument(
      '[host]',
      'show only this host, as `ssh` resolves it, or a Kubernetes context as k8s://CONTEXT[/NAMESPACE]',
    )

    .option('--members', "instead, list the members of all clusters grouped by host, with each host's metrics")
    .option(
      '--what-runs',
      'connect and detect the engines on the host (by process, port and configuration file) or in pods',
    )
    .addOption(acceptNewOption())
    .addOption(allowCommandsOption())
    .addHelpText(
      'after',
      `
Examples:
  $ quorate hosts
  $ quorate hosts db1 --json
  $ quorate hosts db1 --what-runs
  $ quorate hosts k8s://prod --what-runs
${EXIT_CODES_HELP}`,
    )
}

interface Hop {
  readonly host: string
  readonly steps: readonly Step[]
}

/** Connects once and reports each step of the connection. */
async function runSshDebug(name: string, flags: SshFlags & { readonly json?: boolean }): Promise<Outcome> {
  const config = configOf(flags)
  const trace: { readonly host: string; readonly step: Step }[] = []
  let transport: Transport = 'ssh2'
  const recordStep = (host: string, step: Step, by: Transport): void => {
    trace.push({ host, step })
    if (host === name) transport = by
  }
  const network = openConnectionPool({
    config,
    questions: createTerminalPrompts(flags.allowCommands === true),
    acceptNew: flags.acceptNew === true,
    onStep: recordStep,
  })
  const connection = await network.connect(name)
  const channel = connection.ok ? await connection.value.run('exit') : connection
  if (connection.ok) trace.push({ host: name, step: traceStep('channel', channel, 'Commands can be run on the host.') })
  network.close()
  // Orders hosts from nearest to farthest, as they are connected. Names are resolved in the reverse order, and
  // resolution may be the only step that ran.
  const lookedUp = trace.filter(({ step }) => step.step === 'name').reverse()
  const hosts = new Set([...trace.filter(({ step }) => step.step !== 'name'), ...lookedUp].map(({ host }) => host))
  const hops = [...hosts].map((host): Hop => ({
    host,
    steps: trace.flatMap((each) => (each.host === host ? [each.step] : [])),
  }))
  const exitCode = channel.ok ? 0 : exitCodeOf(channel.error.code)
  if (flags.json === true)
    return { exitCode, stdout: `${toPublicJson({ version: JSON_VERSION, ok: channel.ok, transport, hops }, 2)}\n` }
  return {
    exitCode,
    stdout: `${hops.map(formatHop).join('\n\n')}\n${flags.allowCommands === true || (!channel.ok && channel.error.code === 'commands-refused') ? '' : await formatSkippedCommands(name, config)}`,
  }
}

function formatHop({ host, steps }: Hop): string {
  const isTried = steps.some(({ step, ok: isOk }) => step !== 'name' || !isOk)
  return [
    isTried ? host : `${host} (not tried)`,
    ...steps.map(
      ({ step, ok: isOk, code, text, hint }) =>
        `  ${isOk ? '✓' : code === null && hint !== null ? '!' : '✗'} ${step.padEnd(13)} ${text}${hint === null ? '' : `\n    What to do: ${hint}`}`,
    ),
  ].join('\n')
}

/** Lists the commands of the SSH configuration that were not run, which may explain a failure. */
async function formatSkippedCommands(name: string, configFile: string | null): Promise<string> {
  const commands = await commandsIn(name, { configFile })
  if (!commands.ok || commands.value.length === 0) return ''
  return `\nYour SSH configuration runs commands for this host. Quorate did not run them:\n${commands.value.map((each) => `  ${each.option}: ${each.text} (${each.file}, line ${String(each.line)})`).join('\n')}\n`
}

export function sshDebugCommand(finish: Finish): Command {
  return new Command('ssh-debug')
    .description('trace the SSH connection to a host, hop by hop')
    .argument('<host>', 'a host from your SSH configuration, or user@address:port')
    .addOption(jsonOption())
    .addOption(sshConfigOption())
    .addOption(acceptNewOption())
    .addOption(allowCommandsOption())
    .action(async (name: string, flags: SshFlags & { json?: boolean }) => {
      finish(await runSshDebug(name, flags))
    })
    .addHelpText(
      'after',
      `
Examples:
  $ quorate ssh-debug db1
  $ quorate ssh-debug bastion --allow-commands
  $ quorate ssh-debug admin@10.0.0.5:2222 --json
${EXIT_CODES_HELP}`,
    )
}
