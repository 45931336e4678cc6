/**
 * The checks of the edge computing model (site.ts). They compare what the centre stored with what the agent measured.
 * The agent sends its samples in batches (pages), over a link that is down during `cut`.
 *
 * `pass` and `fail` take a clause (a phrase for the verdict's sentence) and the evidence.
 */
import { diff, t, type Translations } from '#core/base'
import { findingOf } from '../checks'
import { fail, pass, labels, step, trace, type CheckResult } from '../checks/observed'
import type { Finding, Step } from '../finding'
import type { EdgeRecord } from './site'

const ALERT_WITHIN_SECONDS = 15
export const SENT_SHARE_MAX = 0.5

const stepAt = (second: number, text: Translations): Step => step(1_000 * second, text)

const cutSteps = ({ cut }: EdgeRecord): readonly Step[] =>
  cut.toSecond === cut.fromSecond
    ? []
    : [stepAt(cut.fromSecond, t`The link is cut.`), stepAt(cut.toSecond, t`The link is back.`)]

const sortedTrace = (steps: readonly Step[]) =>
  trace(steps.toSorted((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)))

function historyIsComplete(record: EdgeRecord): CheckResult {
  const { samples, history, gaps, duplicates } = record
  const badSample = history.find(
    ({ second, sample }, index) =>
      second <= (history[index - 1]?.second ?? -1) || diff(samples[second], sample) !== undefined,
  )
  if (badSample)
    return fail(
      t`the sample of second ${badSample.second} is altered, repeated or out of order`,
      trace([stepAt(badSample.arrivedAtSecond, t`The centre stores it.`)]),
    )
  const missing = samples.length - history.length
  if (missing === 0)
    return pass(
      t`the centre has all ${samples.length} samples, once and in order (repeated pages discarded: ${duplicates})`,
    )
  const reported = gaps.reduce((sum, { fromSecond, toSecond }) => sum + toSecond - fromSecond, 0)
  return fail(
    t`${missing} samples are lost, and the centre reports ${reported} of them as a gap`,
    sortedTrace([
      ...cutSteps(record),
      ...gaps.map(({ fromSecond, toSecond }) =>
        stepAt(
          fromSecond,
          t`The next ${toSecond - fromSecond} samples are dropped from the full buffer before they can be sent.`,
        ),
      ),
    ]),
  )
}

function alertsInTime(record: EdgeRecord): CheckResult {
  const { failedAtSecond, alertedAtSecond } = record
  const steps = [...cutSteps(record), stepAt(failedAtSecond, t`The leader fails.`)]
  if (alertedAtSecond === null) return fail(t`nobody is alerted`, sortedTrace(steps))
  const seconds = alertedAtSecond - failedAtSecond
  const clause = t`the alert fires ${seconds} s after the leader fails`
  return seconds <= ALERT_WITHIN_SECONDS
    ? pass(clause)
    : fail(clause, sortedTrace([...steps, stepAt(alertedAtSecond, t`The alert fires.`)]))
}

function savesBandwidth({ sentBytes, rawBytes }: EdgeRecord): CheckResult {
  const percent = Math.round((100 * sentBytes) / rawBytes)
  const clause = t`the link carries ${percent} % of the raw bytes`
  if (sentBytes <= SENT_SHARE_MAX * rawBytes) return pass(clause)
  const text = t`${sentBytes} bytes are sent for ${rawBytes} bytes of samples.`
  return fail(clause, trace([{ atMs: null, text }]))
}

/**
 * One finding for each check, with its labels for passing and failing. 0 is the index of the only system under test.
 */
export const checkEdge = (record: EdgeRecord): readonly Finding[] => [
  findingOf('keeps-history', 0, historyIsComplete(record), labels(t`history whole`, t`samples lost`)),
  findingOf('alerts-in-time', 0, alertsInTime(record), labels(t`alert in time`, t`alert late`)),
  findingOf('filters', 0, savesBandwidth(record), labels(t`filtered`, t`not filtered`)),
]
