/** `quorate serve` */
import { Command, Option } from 'commander'
import { parseListenAddress } from '#contract/discovery'
import type { ConsoleOptions } from '#console/options'
import { LOG_FORMATS, type LogFormat } from '../serve/log'
import type { EndpointFlags } from '../serve/settings'
import { dataOption } from './flags'
import { EXIT_CODES_HELP } from './exit-codes'
import { failed, type Finish, type Outcome } from './outcome'
import { parseInteger } from './parse-values'

export interface ServeRequest {
  readonly dataDirectory: string
  readonly flags: EndpointFlags
  readonly discovery?: ConsoleOptions['discovery']
  readonly firstCluster: boolean
  readonly configFile?: string | undefined
  /** Without one, only warnings and errors are printed. */
  readonly logFormat?: LogFormat | undefined
}

interface Flags extends Omit<EndpointFlags, 'port'> {
  readonly port?: string
  readonly dnsPort?: string
  readonly checkPort?: string
  readonly sandboxCluster: boolean
  readonly data: string
  readonly config?: string
  readonly logFormat?: LogFormat
}

export interface ServeCommandOptions {
  readonly dataDirectory: string
  /** Runs a console in the foreground until it is stopped, and resolves with the command's outcome. */
  readonly serve: (request: ServeRequest) => Promise<Outcome>
}

export function serveCommand({ dataDirectory, serve }: ServeCommandOptions, finish: Finish): Command {
  return new Command('serve')
    .description('run the console for browsers and as a service, until Ctrl-C')
    .option('--config <file>', 'declare clusters, rules, receivers and users in this YAML file; SIGHUP reloads it')
    .option('--port <port>', 'port to listen on; 0, the default, picks a free one')
    .option(
      '--listen <address>',
      'IP:PORT to listen on (default: 127.0.0.1); a non-loopback address requires TLS or a proxy',
    )
    .option('--tls-cert <file>', 'serve HTTPS with this certificate chain; the file is reloaded when it is renewed')
    .option('--tls-key <file>', 'the private key of the certificate')
    .option('--url <url>', 'the URL that users open, including any sub-path')
    .option('--behind-proxy', 'run behind a reverse proxy that terminates TLS; needs --url')
    .option('--trusted-proxy <network...>', 'trust X-Forwarded-For from these addresses (default: loopback)')
    .option('--dns-port <port>', 'serve the "quorate" DNS zone on this port of 127.0.0.1, or on IP:PORT')
    .option('--check-port <port>', 'serve HTTP health checks (200 or 503) for load balancers on this port or address')
    .addOption(
      new Option('--log-format <format>', 'log every event in this format (default with --config: json)').choices(
        LOG_FORMATS,
      ),
    )
    .option('--no-sandbox-cluster', 'do not start the sandbox on the first run')
    .addOption(dataOption(dataDirectory))
    .action(async ({ data, sandboxCluster, config, logFormat, dnsPort, checkPort, ...flags }: Flags) => {
      const port = flags.port === undefined ? undefined : parseInteger(flags.port, 0, 65_535, 'port')
      if (port?.ok === false) return finish(failed(port.error))
      const [dns, checks] = [dnsPort, checkPort].map((each) => (each === undefined ? null : parseListenAddress(each)))
      if (dns?.ok === false) return finish(failed(dns.error))
      if (checks?.ok === false) return finish(failed(checks.error))
      finish(
        await serve({
          dataDirectory: data,
          flags: { ...flags, port: port?.value },
          discovery: { ...(dns && { dns: dns.value }), ...(checks && { checks: checks.value }) },
          firstCluster: sandboxCluster,
          configFile: config,
          logFormat: logFormat ?? (config === undefined ? undefined : 'json'),
        }),
      )
    })
    .addHelpText(
      'after',
      `
On loopback and without --config or --url, the printed URL contains a token: anyone who has it can use the console.
Otherwise people sign in, with a token from \`quorate token create\` or by OpenID Connect. Flags override the file.
/metrics is for Prometheus. Its read-only token is stored in the file metrics-token in the data directory; delete the
file before a start to rotate it. Set --port for a stable address.

Examples:
  $ quorate serve
  $ quorate serve --port 8123 --data ./data --no-sandbox-cluster
  $ quorate serve --config quorate.yaml --listen 0.0.0.0:8443 --tls-cert cert.pem --tls-key key.pem
${EXIT_CODES_HELP}`,
    )
}
