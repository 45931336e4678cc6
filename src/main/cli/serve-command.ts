/** `quorate serve` */
import { Command } from 'commander'
import { dataOption } from './flags'
import { EXIT_CODES_HELP } from './exit-codes'
import { failed, type Finish, type Outcome } from './outcome'
import { parseInteger } from './parse-values'

export interface ServeRequest {
  readonly dataDirectory: string
  readonly port: number
  readonly firstCluster: boolean
  readonly configFile?: string | undefined
}

export interface ServeCommandOptions {
  readonly dataDirectory: string
  /** Runs a console in the foreground until it is stopped, and resolves with the command's outcome. */
  readonly serve: (request: ServeRequest) => Promise<Outcome>
}

export function serveCommand({ dataDirectory, serve }: ServeCommandOptions, finish: Finish): Command {
  return new Command('serve')
    .description('run the console on loopback for a browser, until Ctrl-C')
    .option('--config <file>', 'declare clusters, rules, receivers and users in this YAML file; SIGHUP reloads it')
    .option('--port <port>', 'port to listen on; 0 picks a free one', '0')
    .option('--no-sandbox-cluster', 'do not start the sandbox on the first run')
    .addOption(dataOption(dataDirectory))
    .action(async (flags: { port: string; sandboxCluster: boolean; data: string; config?: string }) => {
      const port = parseInteger(flags.port, 0, 65_535, 'port')
      finish(
        port.ok
          ? await serve({
              dataDirectory: flags.data,
              port: port.value,
              firstCluster: flags.sandboxCluster,
              configFile: flags.config,
            })
          : failed(port.error),
      )
    })
    .addHelpText(
      'after',
      `
The printed URL contains a token: anyone who has it can use the console.
/metrics is for Prometheus. Its read-only token is stored in the file metrics-token in the data directory; delete the
file before a start to rotate it. Set --port for a stable address.

Examples:
  $ quorate serve
  $ quorate serve --port 8123 --data ./data --no-sandbox-cluster
${EXIT_CODES_HELP}`,
    )
}
