import { AsyncLocalStorage } from 'node:async_hooks'
import { Transform } from 'node:stream'
import type { Service } from '#contract/operation-settings'
import { fail, ok, type Result } from '#core/base'
import { BOUND_PORTS } from '#console/hosts/detection/probe'
import type { Selection } from '#console/hosts/places/log-source'
import { ON_DISK } from '#console/readiness/on-disk/scripts'
import { runScript, shellQuote, type Connection, type ScriptResult } from '#main/ssh'
import type { Deck } from '../deck'

type Read = () => Promise<Result<ScriptResult>>

const CLOCK_SCRIPT = 'date +%s.%N'
/** Depends on the order in which the members were found. */
const PORT_LIST = /(?<=isMember = index\(")[^"]*/
/** The present time, in the names of a repair's folders. */
const FOLDER_STAMP = /\d{8}T\d{6}\.\d{3}Z/g
/** What a script says now, and what it said when the tapes were recorded. */
const REWORDINGS = [
  [BOUND_PORTS, ''],
  [`case $listeners in '' | `, 'case $listeners in '],
] as const
/** A script within `withholdingOnHost`. Older tapes have the whole values, which the driver redacts all the same. */
const WITHHOLDING = /print_settings\(\) \(\n([^]*)\n\)\nlines=[^]*? && exit \$code/
const asRecorded = (text: string): string =>
  REWORDINGS.reduce((rest, [now, then]) => rest.replace(now, () => then), text.replace(WITHHOLDING, '$1'))
/** The script that compares the members' settings is newer than most tapes, as are those with `ON_DISK`. */
const COMPARISON = 'settings_in() {'
const NOT_RECORDED = fail('unsupported', 'not recorded')
const METRICS_TIMEOUT_MS = 30_000
/** A tape holds whole logs instead of the reads of their ranges. */
const readingLogs = new AsyncLocalStorage<true>()

export function hostLogs(deck: Deck, { service, selection }: { service: Service; selection: Selection }, read: Read) {
  if (deck.readLogs) return Promise.resolve(ok({ exitCode: 0, output: deck.readLogs(service, selection) }))
  // The hosts of the test bed share a kernel, whose log says nothing about them.
  Object.assign(selection, { skipsKernel: true })
  return readingLogs.run(true, read)
}

export function hostScript(deck: Deck, subject: { host: string; script: string; signal: AbortSignal }, send: Read) {
  const { host, script, signal } = subject
  if (readingLogs.getStore()) return send()
  return deck.exchange({
    peer: `ssh ${host}`,
    request: asRecorded(script).replace(PORT_LIST, ''),
    role: 'script',
    send: () => send().finally(() => signal.throwIfAborted()),
    // A console that stops closes its connections, which says nothing about the host.
    outcomeOf: () => 'unanswered',
    decode: (text, { retime }) =>
      JSON.parse(
        script === CLOCK_SCRIPT
          ? text.replace(/\d{10}\.\d+/, (seconds) => (retime(Number(seconds) * 1_000) / 1_000).toFixed(3))
          : text,
      ),
    unavailable: () => NOT_RECORDED,
    ifNeverSent: [COMPARISON, ON_DISK].some((mark) => script.includes(mark)) ? NOT_RECORDED : undefined,
  })
}

/** An incident counts a former primary's lost writes this way. */
export const hostCommand = (
  deck: Deck,
  { host, script }: { host: string; script: string },
  send: () => Promise<ScriptResult>,
) =>
  deck.exchange({
    peer: `ssh ${host}`,
    request: script.replace(FOLDER_STAMP, ''),
    role: 'script',
    send,
    outcomeOf: () => 'unanswered',
    unavailable: () => {
      throw new Error('not recorded')
    },
  })

/** The hosts of the test bed share their processors with the whole machine. */
const OF_THE_MACHINE = /^cpu .*\n/m

/** Runs the script that streams metrics once for each line of its input, so that each frame is one exchange. */
export async function hostMetrics(deck: Deck, host: string, connect: () => Promise<Result<Connection>>) {
  async function readFrame(script: string, line: string): Promise<string> {
    const [marker] = /[\da-f]{32}/.exec(script) ?? []
    const [number, ...paths] = line.split('\t')
    const frame = await deck.exchange({
      peer: `ssh ${host}`,
      request: `(metrics) ${paths.join(' ')}`,
      role: 'script',
      send: async () => {
        const connection = await connect()
        if (!connection.ok) throw new Error(connection.error.message)
        const once = `echo ${shellQuote(line)} | {${script}\n}`
        const { output } = await runScript(connection.value, once, AbortSignal.timeout(METRICS_TIMEOUT_MS))
        return output.replace(`${marker} ${number} `, '').replace(`${marker}\n`, '').replace(OF_THE_MACHINE, '')
      },
      outcomeOf: () => 'unanswered',
      encode: (text) => text,
      decode: (text, { retime }) => text.replace(/^\d+/, (ns) => `${retime(Number(ns) / 1e6)}000000`),
      unavailable: () => '\n',
    })
    return `${marker} ${number} ${frame}${marker}\n`
  }
  async function run(script: string) {
    const stream = new Transform({
      transform: (line, _encoding, done) =>
        void readFrame(script, String(line).trimEnd()).then((frame) => done(null, frame), done),
    })
    return ok({ stream: stream.on('error', () => undefined) })
  }
  return ok({ transport: 'ssh2', run })
}
