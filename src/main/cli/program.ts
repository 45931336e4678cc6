/** The commands, their options and their help. */
import { Command, CommanderError } from 'commander'
import { isPackaged } from '../installed'
import { listCommands } from './alerts/list-commands'
import { checkCommand } from './check/check-command'
import { clusterCommand, type ClusterCommandOptions } from './cluster-command'
import { completionCommand } from './completion'
import { dataCommand } from './data/data-command'
import { EXIT, EXIT_CODES_HELP } from './exit-codes'
import { dataOption, type Finish } from './fault-command'
import { maelstromCommand } from './maelstrom'
import { observeCommand } from './observe-command'
import { failed, type Outcome } from './outcome'
import { probeCommand } from './probe/probe-command'
import { parseInteger } from './parse-values'
import { simCommand } from './sim'
import { EXAMPLE_ADDRESS } from './target'
import { theoryCommand } from './theory/command'
import { hostsCommand, sshDebugCommand } from './hosts-command'

export interface ServeRequest {
  readonly dataDirectory: string
  readonly port: number
  readonly firstCluster: boolean
}

export interface ProgramOptions extends ClusterCommandOptions {
  readonly version: string
  readonly write: { readonly out: (text: string) => void; readonly err: (text: string) => void }
  /** Runs a console in the foreground until it is stopped, and resolves with the command's outcome. */
  readonly serve: (request: ServeRequest) => Promise<Outcome>
  /** The worker script of `sim`, and the signal that aborts its threads or a watch. */
  readonly simulator: { readonly workerFile: string; readonly isTerminal: boolean; readonly stop: () => AbortSignal }
}

function serveCommand(options: ProgramOptions, finish: Finish): Command {
  return new Command('serve')
    .description('run the console on loopback, for a browser; ends with Ctrl-C')
    .option('--port <port>', 'port to listen on; 0 takes a free one', '0')
    .option('--no-sandbox-cluster', 'do not start a local cluster on the first run')
    .addOption(dataOption(options.dataDirectory))
    .action(async (flags: { port: string; sandboxCluster: boolean; data: string }) => {
      const port = parseInteger(flags.port, 0, 65_535, 'port')
      if (!port.ok) {
        finish(failed(port.error))
        return
      }
      finish(await options.serve({ dataDirectory: flags.data, port: port.value, firstCluster: flags.sandboxCluster }))
    })
    .addHelpText(
      'after',
      `
The address it prints holds a token: whoever has it may use the console.
/metrics is for Prometheus. Its token can only read, and stays in the file metrics-token of the data folder;
delete the file before a start to renew it. Give a --port, so that the address stays too.

Examples:
  $ quorate serve
  $ quorate serve --port 8123 --data ./data --no-sandbox-cluster
${EXIT_CODES_HELP}`,
    )
}

/** Makes every subcommand throw instead of exiting the process, and write to the program's output streams. */
function configureCommandTree(command: Command, options: ProgramOptions): void {
  command
    .helpCommand(false)
    .exitOverride()
    .configureOutput({
      writeOut: options.write.out,
      writeErr: options.write.err,
      outputError: (text, write) => {
        write(`✗ ${text.replace(/^error: /, '')}`)
      },
    })
  command.showHelpAfterError('  What to do: see --help.')
  for (const sub of command.commands) configureCommandTree(sub, options)
}

export async function runProgram(argv: readonly string[], options: ProgramOptions): Promise<number> {
  let outcome: Outcome = { exitCode: EXIT.ok }
  const finish: Finish = (result) => {
    outcome = result
  }
  const program = new Command('quorate')
    .description('Who leads, in which epoch, how far replication lags, and how many failures a cluster can still take.')
    .version(options.version, '-V, --version')
    .addCommand(serveCommand(options, finish))
    .addCommand(
      observeCommand(
        options.dataDirectory,
        options.environment,
        () => ({ out: options.write.out, stop: options.simulator.stop() }),
        finish,
      ),
    )
    .addCommand(checkCommand(options.write.err, finish))
    .addCommand(probeCommand(options.dataDirectory, finish))
    .addCommand(clusterCommand(options, finish))
    .addCommand(hostsCommand(finish))
    .addCommand(sshDebugCommand(finish))
    .addCommand(dataCommand(options.dataDirectory, options.environment, options.write.err, finish))
    .addCommand(simCommand({ ...options.simulator, write: options.write, planted: null, regressions: null }, finish))
    .addCommand(theoryCommand({ ...options.simulator, write: options.write }, finish))
    .addCommand(maelstromCommand(finish))
    .addHelpText(
      'after',
      `
Examples:
  $ quorate observe ${EXAMPLE_ADDRESS}
  $ quorate incidents --since 2h
  $ quorate cluster up
  $ quorate data put greeting hello
  $ quorate serve --port 8123

Every command has its own --help.${isPackaged ? ' Without a command, quorate opens its window.' : ''}
${EXIT_CODES_HELP}`,
    )
  for (const each of [...listCommands(options.dataDirectory, finish), completionCommand(program, finish)])
    program.addCommand(each)
  configureCommandTree(program, options)
  try {
    await program.parseAsync([...argv], { from: 'user' })
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    // For check and probe, exit code 2 is a verdict.
    return error.exitCode === 0 ? EXIT.ok : argv[0] === 'check' || argv[0] === 'probe' ? EXIT.unreadable : EXIT.usage
  }
  if (outcome.stdout !== undefined) options.write.out(outcome.stdout)
  if (outcome.stderr !== undefined) options.write.err(outcome.stderr)
  return outcome.exitCode
}
