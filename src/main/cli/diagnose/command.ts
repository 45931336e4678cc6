/** `quorate diagnose`: from an address or from log files to the cause, in one command. */
import { Option, type Command } from 'commander'
import { parseTime } from '#core/base'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { abort, must } from '../outcome'
import { clearProgress, createProgressReporter, type ProgressTerminal } from '../progress'
import { sshConnectOptions } from '../ssh-options'
import { ADDRESSES_HELP, withTargetOptions } from '../target'
import { checkSavable, type DiagnoseFlags, type Request } from './request'

interface Options extends Pick<Request, 'environment' | 'version'>, Pick<ProgressTerminal, 'write'> {
  readonly simulator: Pick<Request, 'stop'> & Pick<ProgressTerminal, 'isTerminal'>
}

const LOG_OPTIONS = ['logs', 'engine', 'timezone', 'member']
const COMMON_OPTIONS = ['since', 'save', 'json', 'data', 'wide']

const repeated = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value]

function checkOptions({ command, flags }: Context<DiagnoseFlags>): void {
  const given = command.options.filter((each) => command.getOptionValueSource(each.attributeName()) === 'cli')
  for (const name of given.map((each) => each.name()).filter((each) => !COMMON_OPTIONS.includes(each)))
    if (LOG_OPTIONS.includes(name) !== (flags.logs === true))
      abort('usage', flags.logs ? `--${name} cannot be used with --logs.` : `--${name} requires --logs.`)
}

export function diagnoseCommand({ environment, simulator, write, version }: Options): Command {
  const command = defineCommand({
    name: 'diagnose',
    description: 'find out what is or was wrong with a cluster, from its members or from log files',
    console: 'history',
    remote: false,
    options: sshConnectOptions,
    async run(context: Context<DiagnoseFlags>, words: string[]) {
      const { logs, since, save, json = false } = context.flags
      checkOptions(context)
      if (save !== undefined) checkSavable(save)
      const terminal = { write, isTerminal: simulator.isTerminal }
      const request = {
        context,
        environment,
        version,
        stop: simulator.stop,
        sinceMs: since === undefined ? undefined : must(parseTime(since, { nowMs: Date.now(), direction: 'past' })),
        progress: createProgressReporter(terminal, json),
      }
      try {
        return await (logs
          ? (await import('./files')).diagnoseFiles(request, words)
          : (await import('./live')).diagnoseLive(request, words))
      } finally {
        clearProgress(terminal, json)
      }
    },
  })
    .argument(
      '[target...]',
      'HOST:PORT, an address or an attached cluster; with --logs, files, directories or archives, each as FILE or MEMBER=FILE',
    )
    .option(
      '--hosts <names>',
      'the SSH hosts on which Quorate may look for members and read their logs, such as db1,db2,db3; local:// is this machine',
    )
    .option('--through <address>', 'also check this HOST:PORT, through which applications reach the primary')
    .option('--config <file>', 'the configuration file that declares the cluster, if `quorate serve` is not running')
    .option(
      '--since <time>',
      'how far to look back: a duration such as 2h, or a date and time; default: 24h, or the entire logs',
    )
    .addOption(new Option('--for <time>', 'how long to watch the members').default('10s'))
    .option('--save <file>', 'also save a recording, to play with `quorate open`')
    .option('--logs', 'read log files, or standard input, instead of contacting the cluster')
    .option('--engine <name>', 'with --logs: the engine that wrote the logs; default: detected')
    .option(
      '--timezone <zone>',
      'with --logs: time zone for timestamps that have none, as ZONE, MEMBER=ZONE or PATH=ZONE; repeatable; default: this machine’s',
      repeated,
    )
    .option(
      '--member <name=path>',
      'with --logs: assign the files under a path, also in an archive, or a detected member, to this member; repeatable',
      repeated,
    )
  return withTargetOptions(command).addHelpText(
    'after',
    `
This command needs no running console, stores nothing, and changes nothing on the members.

${ADDRESSES_HELP}

Examples:
  $ quorate diagnose db1:8008 --hosts db1,db2,db3
  $ quorate diagnose orders --since 3d --save outage.qrec
  $ quorate diagnose --logs pg1.log pg2.log.gz
  $ quorate diagnose --logs bundle.zip --member pg1=db1 --timezone pg1=Asia/Shanghai

Exit codes:
  0  the cluster is healthy now; --logs: the logs show no failure
  1  it is unhealthy, or its state is unknown; --logs: they show a failure, or one is damaged or unreadable
  2  usage error, or a file is not a log
  3  the route to the cluster is down, or its engine cannot be detected
  4  the cluster is down, or rejects writes
  5  a certificate, key, user or password was rejected
  6  no such cluster, or a file cannot be read or written`,
  )
}
