/** `quorate maelstrom`: a node for the Maelstrom workbench, on this process's standard input and output. */
import { Argument, Command, Option } from 'commander'
import { fail, ok, parseDuration, type Result } from '#core/base'
import { EXIT, EXIT_CODES_HELP } from '../../exit-codes'
import { failed, type Finish } from '../../outcome'
import { output } from '#main/terminal/output'
import { openEcho } from './echo'
import { openGrowOnlyCounter } from './g-counter'
import { openLinKv, type LinKvOptions } from './lin-kv'
import { LINE_CHARACTERS_MAX, readLines } from './lines'
import { MaelstromNode } from './node'
import { CONSENSUS_PROTOCOLS, type ConsensusProtocol } from './replica'
import { openBroadcast, openGrowOnlySet } from './sets'
import { openUniqueIds } from './unique-ids'
import type { OpenWorkload } from './workload'
import { standardInput } from '#main/terminal/input'

const WORKLOADS: Readonly<Record<string, (options: LinKvOptions) => OpenWorkload>> = {
  'lin-kv': openLinKv,
  broadcast: () => openBroadcast,
  'g-set': () => openGrowOnlySet,
  'g-counter': () => openGrowOnlyCounter,
  'unique-ids': () => openUniqueIds,
  echo: () => openEcho,
}
const ELECTION_MS = { bare: 'ms', minMs: 10, maxMs: 60_000, default: 500 } as const
/** A Maelstrom client waits at least one second. A later response is of no use to it. */
const REQUEST_TIMEOUT_MS = { bare: 'ms', minMs: 10, maxMs: 600_000, default: 900 } as const

interface Flags {
  readonly protocol: ConsensusProtocol
  readonly electionMs: string
  readonly requestTimeoutMs: string
}

function optionsOf(flags: Flags): Result<LinKvOptions, 'usage'> {
  const electionMs = parseDuration(flags.electionMs, ELECTION_MS)
  if (!electionMs.ok) return electionMs
  const requestTimeoutMs = parseDuration(flags.requestTimeoutMs, REQUEST_TIMEOUT_MS)
  if (!requestTimeoutMs.ok) return requestTimeoutMs
  return ok({ protocol: flags.protocol, electionMs: electionMs.value, requestTimeoutMs: requestTimeoutMs.value })
}

/** Runs until standard input closes, which happens when Maelstrom is done with this node. */
async function runNode(open: OpenWorkload): Promise<Result<undefined, 'invalid-input'>> {
  const node = new MaelstromNode({
    open,
    nowMs: () => performance.now(),
    writeLine: (line) => output.out(`${line}\n`),
    log: (text) => output.err(`${text}\n`),
  })
  const isComplete = await readLines(standardInput(), (line) => {
    node.receiveLine(line)
  })
  node.stop()
  return isComplete
    ? ok()
    : fail(
        'invalid-input',
        `A line on standard input is longer than ${LINE_CHARACTERS_MAX} characters.`,
        'Send one JSON message on each line.',
      )
}

export function maelstromCommand(finish: Finish): Command {
  return new Command('maelstrom')
    .description('run a node for the Maelstrom workbench: JSON lines on standard input and output')
    .addArgument(new Argument('<workload>', 'the workload to run').choices(Object.keys(WORKLOADS)))
    .addOption(
      new Option(
        '--protocol <protocol>',
        'lin-kv: the consensus protocol; the other workloads need no consensus and ignore it',
      )
        .choices(CONSENSUS_PROTOCOLS)
        .default('raft'),
    )
    .option(
      '--election-ms <ms>',
      'lin-kv: election timeout; at least ten times the latency of the network',
      String(ELECTION_MS.default),
    )
    .option('--request-timeout-ms <ms>', 'lin-kv: request timeout', String(REQUEST_TIMEOUT_MS.default))
    .action(async (workload: string, flags: Flags) => {
      const options = optionsOf(flags)
      const open = WORKLOADS[workload]
      if (!options.ok || open === undefined) {
        finish(failed(options.ok ? { code: 'usage', message: `There is no workload ${workload}.` } : options.error))
        return
      }
      const ended = await runNode(open(options.value))
      finish(ended.ok ? { exitCode: EXIT.ok } : failed(ended.error))
    })
    .addHelpText(
      'after',
      `
Maelstrom starts one process per node. Nothing is stored on disk: the workbench never restarts a node.
See docs/reference/maelstrom.md.

Examples:
  $ ./maelstrom test -w lin-kv --bin "$(command -v node)" --node-count 5 --nemesis partition -- "$QUORATE/out/main/cli.js" maelstrom lin-kv
  $ quorate maelstrom lin-kv --protocol paxos
  $ quorate maelstrom broadcast
${EXIT_CODES_HELP}`,
    )
}
