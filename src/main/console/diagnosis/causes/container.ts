/** Adds what only a container's runtime knows to the findings about a failure. Pure. */
import { TIMING } from './capture'
import { between, cause, hasCause, kindOf, noCause, type Finding, type Member } from './finding'

/** A failed health check explains a member that hangs, or that a watchdog then restarts. */
function withHealthCheck(findings: readonly Finding[], member: Member): Finding[] {
  const { downtime, lines } = member
  const [end] = findings
  if (downtime === null || (end && end.key !== 'stopped')) return [...findings]
  const untilMs = end?.atMs ?? downtime.untilMs
  const line = between(lines, downtime.downAtMs - TIMING.faultMs, untilMs).findLast(
    ({ message, program }) => program === 'runtime' && message.startsWith('Health check'),
  )
  if (line?.kind !== 'unhealthy') return [...findings]
  return [cause('unhealthy', member, line.atMs, line), ...findings.map((each) => (each === end ? noCause(each) : each))]
}

/** A recreation is routine. If the new container does not start, that is the cause, unless only the image tells why. */
function worded(recreation: Finding, later: readonly Finding[]): Finding {
  const [line] = recreation.lines
  if (line?.fields['image'] !== undefined) return { ...recreation, key: 'recreated.image', isCause: !hasCause(later) }
  return {
    ...recreation,
    key: line?.message.endsWith('Compose') ? 'recreated.compose' : 'recreated',
    isCause: later.length === 0,
  }
}

export function withContainerFate(findings: readonly Finding[], member: Member, sinceMs: number): Finding[] {
  const loop = between(member.lines, sinceMs - TIMING.faultMs, Infinity).findLast(({ kind }) => kind === 'crash-loop')
  const all = withHealthCheck(findings, member)
  const isLooping = loop && member.downtime && loop.atMs >= (member.downtime.upAtMs ?? 0)
  // The loop is no cause, so that the server's last words are quoted if no pattern knows them.
  if (isLooping)
    all.push({
      ...noCause(cause('crash-loop', member, loop.atMs, loop)),
      parameters: { count: Number(loop.fields['restarts']) },
    })
  const isAftermath = (each: Finding): boolean => !['recreated', 'shutdown-held'].includes(kindOf(each))
  return all.map((each) => (each.key === 'recreated' ? worded(each, all.filter(isAftermath)) : each))
}
