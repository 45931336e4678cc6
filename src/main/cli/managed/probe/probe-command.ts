/** `quorate probe`: runs a consistency test. */
import { accessSync, constants, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { type Command, Option } from 'commander'
import type { ClusterInfo } from '#contract/clusters'
import {
  CONSISTENCY_TEST_DEFAULTS,
  CONSISTENCY_TEST_FAULTS,
  CONSISTENCY_TEST_LIMITS,
  CONSISTENCY_TEST_MODELS,
  type ConsistencyTestRun,
  type ConsistencyTestSettings,
} from '#contract/consistency-test'
import { fail, ok, type Result } from '#core/base'
import { LEVELS } from '#managed/core/machine'
import { levelsOf } from '#managed/core/protocols'
import type { Context } from '../../context'
import { defineCommand } from '../../define-command'
import { EXIT } from '../../exit-codes'
import { CommandError, must, exitCodeOf, failed, type Outcome } from '../../outcome'
import { processTerminal } from '#main/terminal/prompts'
import { parseInteger, parseWholeSeconds } from '../../parse-values'
import { localOnly, isRemote } from '../../running-console'
import { WATCHDOG_FLAG, runWatchdog, startWatchdog } from './watchdog'
import { formatTestProgress, testReportOutcome } from './report'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

interface Flags {
  readonly consistency?: string
  readonly model: string
  readonly seconds: string
  readonly clients: string
  readonly rate: string
  readonly faults: string
  readonly out?: string
  readonly yes?: boolean
  readonly json?: boolean
  readonly guard?: boolean
  readonly data: string
}

function parseSettings(flags: Flags): Result<ConsistencyTestSettings> {
  const consistency = LEVELS.find((each) => each === (flags.consistency ?? CONSISTENCY_TEST_DEFAULTS.consistency))
  if (consistency === undefined)
    return fail(
      'usage',
      `${flags.consistency ?? ''} is not a consistency level.`,
      `Specify one of ${LEVELS.join(', ')}.`,
    )
  const model = CONSISTENCY_TEST_MODELS.find((each) => each === flags.model)
  if (model === undefined)
    return fail(
      'usage',
      `${flags.model} is not a valid model for the consistency test.`,
      `Specify one of ${CONSISTENCY_TEST_MODELS.join(', ')}.`,
    )
  const named = flags.faults === 'none' || flags.faults === '' ? [] : flags.faults.split(',').map((each) => each.trim())
  const unknown = named.find((each) => !CONSISTENCY_TEST_FAULTS.some((kind) => kind === each))
  if (unknown !== undefined)
    return fail(
      'usage',
      `"${unknown}" is not a kind of fault.`,
      `Specify one or more of ${CONSISTENCY_TEST_FAULTS.join(', ')}; or none.`,
    )
  const seconds = parseWholeSeconds(flags.seconds, CONSISTENCY_TEST_LIMITS.secondsMax)
  if (!seconds.ok) return seconds
  const clients = parseInteger(flags.clients, 1, CONSISTENCY_TEST_LIMITS.clientsMax, 'number of clients')
  if (!clients.ok) return clients
  const rate = parseInteger(flags.rate, 1, CONSISTENCY_TEST_LIMITS.ratePerSecondMax, 'rate')
  if (!rate.ok) return rate
  return ok({
    consistency,
    model,
    seconds: seconds.value,
    clients: clients.value,
    ratePerSecond: rate.value,
    faults: CONSISTENCY_TEST_FAULTS.filter((kind) => named.includes(kind)),
  })
}

function isWritable(file: string): boolean {
  try {
    const isThere = existsSync(file)
    accessSync(isThere ? file : `${path.dirname(file)}${path.sep}`, constants.W_OK)
    return file !== '' && !(isThere && statSync(file).isDirectory())
  } catch {
    return false
  }
}

/**
 * Copies the console's history to `out`, and the smallest failing part next to it. If that fails, the result still
 * refers to the console's files.
 */
function copyResultFiles(run: ConsistencyTestRun, out: string): ConsistencyTestRun {
  const { dir, name, ext } = path.parse(out)
  const smallest = path.join(dir, `${name}.smallest${ext}`)
  try {
    writeFileSync(out, run.files.history === null ? '' : readFileSync(run.files.history))
    if (run.files.smallest !== null) writeFileSync(smallest, readFileSync(run.files.smallest))
    return { ...run, files: { history: out, smallest: run.files.smallest && smallest } }
  } catch (error) {
    return {
      ...run,
      trouble: run.trouble ?? `${out} could not be written: ${error instanceof Error ? error.message : String(error)}`,
    }
  }
}

async function runAndReport(
  { call, connect, attempt }: Context,
  cluster: ClusterInfo,
  requested: ConsistencyTestSettings,
  flags: Flags,
): Promise<Outcome> {
  const [terminal, clusterId] = [processTerminal(), cluster.id]
  const state = await call('sandbox.state', { clusterId })
  const [strongest = requested.consistency] = levelsOf(state.protocol, state.options, state.nodes.length)
  const settings =
    flags.consistency === undefined && requested.model === 'kv' ? { ...requested, consistency: strongest } : requested
  const unsubscribe = (await connect()).client.open('probe.watch', { clusterId }, (run) =>
    terminal.showStatus(run && formatTestProgress(run)),
  )
  const cancel = (): void => void attempt('probe.cancel', { clusterId })
  // One Ctrl-C may arrive twice: from the terminal and from the launcher.
  for (const signal of SIGNALS) process.on(signal, cancel)
  const stopWatchdog = flags.yes === true && !isRemote() ? startWatchdog(flags.data) : null
  const run = await attempt(
    'probe.run',
    { clusterId, settings, isConfirmed: flags.yes === true },
    { timeoutMs: CONSISTENCY_TEST_LIMITS.runTimeoutMs },
  )
  stopWatchdog?.()
  unsubscribe()
  for (const signal of SIGNALS) process.off(signal, cancel)
  terminal.showStatus(null)
  const result = must(run)
  return testReportOutcome(cluster, flags.out === undefined ? result : copyResultFiles(result, flags.out))
}

async function runProbeCommand(context: Context<Flags>): Promise<Outcome> {
  const { flags } = context
  if (isRemote() && flags.out !== undefined) throw new CommandError(localOnly('--out'))
  if (flags.guard === true) return runWatchdog(context)
  const settings = must(parseSettings(flags))
  if (flags.out !== undefined && !isWritable(flags.out))
    throw new CommandError({
      code: 'usage',
      message: `${flags.out} cannot be written.`,
      hint: 'Set --out to a file in an existing directory.',
    })
  const cluster = await context.cluster('managed')
  return runAndReport(context, cluster, settings, flags)
}

export function probeCommand(): Command {
  return defineCommand({
    name: 'probe',
    description: 'run a consistency test: apply load and faults to a managed cluster, and check the history',
    intent: ({ yes, guard }) => (yes || guard ? 'operates' : 'reads'),
    // Exit code 2 is a verdict here.
    onFailure: (failure) => ({
      ...failed(failure),
      ...(exitCodeOf(failure.code) === EXIT.usage && { exitCode: EXIT.unreadable }),
    }),
    run: runProbeCommand,
  })
    .argument('[cluster]', 'name or id (required if there are several)')
    .option(
      '--consistency <level>',
      `the consistency level to test: ${LEVELS.join(', ')} (default: the strongest that the cluster supports)`,
    )
    .option(
      '--model <name>',
      'kv: single keys; list-append: transactions are strictly serializable; bank: transfers preserve the total',
      CONSISTENCY_TEST_DEFAULTS.model,
    )
    .option('--seconds <time>', 'how long the load runs: 2m, or seconds', String(CONSISTENCY_TEST_DEFAULTS.seconds))
    .option('--clients <n>', 'number of concurrent clients', String(CONSISTENCY_TEST_DEFAULTS.clients))
    .option(
      '--rate <n>',
      `maximum requests per second, up to ${CONSISTENCY_TEST_LIMITS.requestsMax} requests in total`,
      String(CONSISTENCY_TEST_DEFAULTS.ratePerSecond),
    )
    .option(
      '--faults <kinds>',
      `faults to inject: one or more of ${CONSISTENCY_TEST_FAULTS.join(',')}; or none`,
      CONSISTENCY_TEST_DEFAULTS.faults.join(','),
    )
    .option('--out <file>', 'write the history to this file, and its smallest failing part to a second file next to it')
    .option('--yes', 'confirm fault injection on SSH hosts')
    .addOption(new Option(WATCHDOG_FLAG).hideHelp())
    .addHelpText(
      'after',
      `
The test uses its own keys and removes them. It clears its own faults, even after Ctrl-C, and leaves yours active.

Examples:
  $ quorate probe orders
  $ quorate probe orders --consistency causal --seconds 20 --clients 8 --faults partition,kill --out history.ndjson
  $ quorate probe shop --model list-append

Exit codes:
  0  the guarantee held
  1  the guarantee was violated
  2  undecided: nothing was completed, the test was cancelled, or the checker ran out of budget
  3  no console is running, or no host responds
  6  the test was rejected: no such cluster, an unsupported level, no --yes
  7  usage error`,
    )
}
