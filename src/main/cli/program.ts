/** The command tree. Commands are imported lazily, so that running one does not load the others. */
import { Command, CommanderError } from 'commander'
import { checkFormat } from '#console/platform/data-directory/format'
import type { Output } from '../terminal/output'
import { PIPE, useScreen, type Screen } from '../terminal/screen'
import { acceptClusterBothWays } from './cluster-argument'
import type { ClusterCommandOptions } from './cluster-command'
import { bindCommands } from './define-command'
import { EXIT } from './exit-codes'
import { fittedHelp, HELP_LAYOUT, helpCommand, REGROUPED, type HelpGroup } from './help'
import { CommandError, must, applyOutputFormat, failed, type Finish, type Outcome } from './outcome'
import type { ServeCommandOptions } from './serve-command'
import { acceptServer, selectServer, withServerLast } from './server-option'
import { suggestForUnknown, suggestSubcommand } from './suggest-subcommand'

export interface ProgramOptions extends ClusterCommandOptions, ServeCommandOptions {
  readonly version: string
  /** The script of the child process of `check`. Without it, the check runs in this process. */
  readonly checkWorkerFile?: string
  readonly write: Output
  /** Default: a pipe. */
  readonly screen?: Screen
  /** The worker script of `sim`, and the signal that aborts its threads or a watch. */
  readonly simulator: { readonly workerFile: string; readonly isTerminal: boolean; readonly stop: () => AbortSignal }
}

type CommandLoaders = Readonly<Record<HelpGroup, Readonly<Record<string, () => Command | Promise<Command>>>>>

function commandLoaders(program: Command, options: ProgramOptions, finish: Finish): CommandLoaders {
  const { dataDirectory, environment, write, simulator } = options
  const watcher = () => ({ out: write.out, stop: simulator.stop() })
  return {
    'Observe:': {
      status: async () => (await import('./status-command')).statusCommand(),
      observe: async () => (await import('./observe-command')).observeCommand(environment, watcher),
      diagnose: async () => (await import('./diagnose/command')).diagnoseCommand(options),
      impact: async () => (await import('./impact-command')).impactCommand(),
      alerts: async () => (await import('./alerts/list-commands')).alertsCommand(),
      incidents: async () => (await import('./alerts/list-commands')).incidentsCommand(),
      events: async () => (await import('./alerts/list-commands')).eventsCommand(),
      open: async () => (await import('./alerts/recordings')).openCommand(),
      recordings: async () => (await import('./alerts/recordings')).recordingsCommand(),
      report: async () => (await import('./report-command')).periodReportCommand(),
      activity: async () => (await import('./activity-command')).activityCommand(),
      sessions: async () => (await import('./sessions-command')).sessionsCommand(),
      consumers: async () => (await import('./consumers-command')).consumersCommand(),
      logs: async () => (await import('./logs-command')).logsCommand(watcher),
      readiness: async () => (await import('./readiness/commands')).readinessCommand(),
      parameters: async () => (await import('./readiness/commands')).parametersCommand(),
      outlook: async () => (await import('./outlook-command')).outlookCommand(),
      anomalies: async () => (await import('./anomalies/command')).anomaliesCommand(),
      tune: async () => (await import('./managed/tune-command')).tuneCommand(),
      resolve: async () => (await import('./discovery/resolve-command')).resolveCommand(watcher),
      entry: async () => (await import('./entry-command')).entryCommand(),
      site: async () => (await import('./site-command')).siteCommand(),
      serve: async () => (await import('./serve-command')).serveCommand(options, finish),
      mcp: async () => (await import('./mcp')).mcpCommand(options.version),
    },
    'Operate:': {
      plan: async () => (await import('./operations/commands')).planCommand(),
      apply: async () => (await import('./operations/commands')).applyCommand(),
      approve: async () => (await import('./operations/approve-command')).approveCommand(),
      operations: async () => (await import('./operations/commands')).operationsCommand(),
      maintenance: async () => (await import('./operations/maintenance-command')).maintenanceCommand(),
      cluster: async () => (await import('./cluster-command')).clusterCommand(options),
      data: async () =>
        (await import('./managed/data/data-command')).dataCommand(dataDirectory, environment, write.err, finish),
      route: async () => (await import('./route-command')).routeCommand(),
      service: async () => (await import('./discovery/service-command')).serviceCommand(),
      discovery: async () => (await import('./discovery/discovery-command')).discoveryCommand(),
      function: async () => (await import('./functions/command')).functionCommand(environment),
      token: async () => (await import('./token-command')).tokenCommand(),
      resource: async () => (await import('./resources/command')).resourceCommand(finish),
      config: async () => (await import('./config-command')).configCommand(environment, finish),
      k8s: async () => (await import('./k8s/command')).k8sCommand(),
      doctor: async () => (await import('./doctor-command')).doctorCommand(),
      unlock: async () => (await import('./unlock-command')).unlockCommand(),
      audit: async () => (await import('./audit-command')).auditCommand(),
      backup: async () => (await import('./archive-commands')).backupCommand(options, simulator.stop, finish),
      restore: async () => (await import('./archive-commands')).restoreCommand(dataDirectory, finish),
      probe: async () => (await import('./managed/probe/probe-command')).probeCommand(),
      hosts: async () => (await import('./hosts-command')).hostsCommand(options.environment),
      'ssh-debug': async () => (await import('./hosts-command')).sshDebugCommand(finish),
      completion: async () => (await import('./completion')).completionCommand(program, finish),
    },
    'Learn:': {
      theory: async () => (await import('./managed/theory/command')).theoryCommand({ ...simulator, write }, finish),
      sim: async () =>
        (await import('./managed/sim')).simCommand({ ...simulator, write, planted: null, regressions: null }, finish),
      check: async () =>
        (await import('./managed/check/check-command')).checkCommand(
          { workerFile: options.checkWorkerFile, write },
          finish,
        ),
      maelstrom: async () => (await import('./managed/maelstrom')).maelstromCommand(finish),
      help: () => helpCommand(program, finish),
    },
  }
}

/** These commands describe the whole tree. */
const NEED_ALL_COMMANDS = ['completion', 'help']

/** Commander keeps the last value of a repeated option. The warning quotes none, since a URL may be a secret. */
function warnOfRepeatedOptions(command: Command, write: ProgramOptions['write']): void {
  for (const option of command.options) {
    let earlier: unknown
    command.on(`option:${option.name()}`, (value: unknown) => {
      const isList = Array.isArray(command.getOptionValue(option.attributeName()))
      if (!isList && value !== (earlier ?? value))
        write.err(`! --${option.name()} is given more than once. Only its last value is used.\n`)
      earlier = value
    })
  }
}

/** Omits Commander's prefix, and the value of an unknown option, which may be a secret. */
const usageMessage = (error: string): string =>
  error.replace(/^error: (?:command-argument )?/, '').replace(/^(unknown option '[\w-]+)=.*'/s, "$1'")

/** Makes every subcommand throw instead of exiting the process, and write to the program's output streams. */
function configureCommandTree(command: Command, write: ProgramOptions['write']): Command {
  acceptClusterBothWays(command)
  acceptServer(command)
  warnOfRepeatedOptions(command, write)
  for (const sub of command.commands) configureCommandTree(sub, write)
  return command
    .exitOverride()
    .configureHelp(HELP_LAYOUT)
    .showHelpAfterError('  What to do: see --help.')
    .configureOutput({
      writeOut: (text) => write.out(fittedHelp(text)),
      writeErr: (text) => write.err(fittedHelp(text)),
      outputError: (text, writeError) => {
        const suggestion = suggestForUnknown(command, text) ?? suggestSubcommand(command)
        writeError(`✗ ${usageMessage(text)}${suggestion === null ? '' : `  ${suggestion}\n`}`)
      },
    })
}

/** Builds the command tree, without side effects. If `only` and `verb` name a command, others are left out. */
export async function createProgram(
  options: ProgramOptions,
  finish: Finish,
  only?: string,
  verb?: string,
): Promise<Command> {
  const program = new Command('quorate')
    .description("Shows a cluster's leader, epoch and replication lag, and how many members it can lose.")
    .version(options.version, '-V, --version')

  const all = Object.entries(commandLoaders(program, options, finish)).flatMap(([group, loaders]) =>
    Object.entries(loaders).map(([name, load]) => ({ group, name, load })),
  )
  const needed = all.filter(({ name }) => name === only && !NEED_ALL_COMMANDS.includes(name))
  for (const { group, name, load } of needed.length > 0 ? needed : all)
    program.addCommand((await load()).helpGroup(REGROUPED[name] ?? group))
  const verbs = program.commands.flatMap(({ commands }) => commands.map((each) => each.name()))
  if (needed.length === 0 || (verbs.length > 0 && !verbs.includes(verb ?? '')))
    (await import('./resources/command')).addKindCommands(program)
  return configureCommandTree(bindCommands(program, options.dataDirectory, finish), options.write)
}

/**
 * Throws a usage error if an option precedes the command. A stand-in with the usual options parses the arguments, so
 * that a mistyped one gets a suggestion.
 */
function rejectLeadingOption(argv: readonly string[], { write }: ProgramOptions): void {
  if (!/^--?[^-]/.test(argv[0] ?? '') || argv.some((arg) => ['-h', '--help', '-V', '--version'].includes(arg))) return
  const standIn = new Command('quorate').allowExcessArguments()
  for (const flags of [
    '--version',
    '--json',
    '--data <dir>',
    '--cluster <name>',
    '--no-sandbox-cluster',
    '--report-start',
  ])
    standIn.option(flags)
  configureCommandTree(standIn, write).parse([...argv], { from: 'user' })
  standIn.error(
    `cannot use '${argv[0]?.split('=')[0] ?? ''}' before the command: write the command first, then its options`,
  )
}

/**
 * Throws for a server that the command cannot use, and for a newer data directory. `observe` needs none for an address,
 * and checks it when it looks up a name. `serve` may do without a damaged one.
 */
function selectConsole(command: Command, options: ProgramOptions): void {
  if (must(selectServer(command, options)) !== null) return
  const { data } = command.optsWithGlobals<{ data?: string }>()
  const format = data === undefined || command.name() === 'observe' ? null : checkFormat(data)
  if (format?.ok === false && (format.error.code === 'newer-format' || command.name() !== 'serve'))
    throw new CommandError(format.error)
}

export async function runProgram(given: readonly string[], options: ProgramOptions): Promise<number> {
  const argv = withServerLast(given)
  let outcome: Outcome = { exitCode: EXIT.ok }
  let flags: { readonly json?: boolean; readonly watch?: boolean; readonly wide?: boolean } = {}
  const { screen = PIPE } = options
  useScreen(screen)
  try {
    rejectLeadingOption(argv, options)
    const program = await createProgram(options, (result) => void (outcome = result), argv[0], argv[1])
    program.hook('preAction', (_program, command) => {
      flags = command.optsWithGlobals()
      if (flags.json) useScreen(PIPE)
      else if (flags.wide) useScreen({ ...screen, columns: Infinity })
    })
    program.hook('preAction', (_program, command) => selectConsole(command, options))
    await program.parseAsync([...argv], { from: 'user' })
  } catch (error) {
    if (error instanceof CommandError) outcome = failed(error.failure)
    else if (!(error instanceof CommanderError)) throw error
    else if (error.exitCode === 0) return EXIT.ok
    else {
      // Commander has printed the message. Arguments after -- belong to another program.
      flags = { json: argv.find((arg) => arg === '--json' || arg === '--') === '--json' }
      outcome = {
        ...failed({ code: 'usage', message: usageMessage(error.message), hint: 'See --help.' }),
        stderr: '',
        // For check and probe, exit code 2 is a verdict.
        exitCode: argv[0] === 'check' || argv[0] === 'probe' ? EXIT.unreadable : EXIT.usage,
      }
    }
  }
  const { stdout, isData, stderr, exitCode } = applyOutputFormat(outcome, flags.json, flags.watch === true ? 0 : 2)
  if (stdout !== undefined) options.write.out(stdout, isData)
  if (stderr !== undefined) options.write.err(stderr)
  return exitCode
}
