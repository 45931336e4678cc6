/** Recognises a primary that came back without its data, and whose replicas then copied that state. Pure. */
import { TIMING } from '../causes/capture'
import { between } from '../causes/finding'
import { runAt, startsOf } from '../runs'
import type { Absence } from './absences'
import { groupOf, signsOf, type Sign, type Witness } from './evidence'
import { polledLeader } from './leadership'

/** Undefined unless the member's log has its start. */
function isLoggedWipe({ member, backAtMs }: Absence, members: readonly Witness[]): boolean | undefined {
  const run = backAtMs === null ? undefined : runAt(member, backAtMs)
  if (!run?.start || backAtMs === null) return undefined
  // What a later run has loaded does not undo this one's loss.
  const [fromMs, nextMs] = [run.start.line.atMs, startsOf(member).find(({ atMs }) => atMs > backAtMs)?.atMs ?? Infinity]
  const since = (of: Witness, sign: Sign): boolean =>
    between(signsOf(of, sign), fromMs, Math.min(backAtMs + TIMING.faultMs, nextMs - 1)).length > 0
  if (since(member, 'loads') || since(member, 'follows') || !since(member, 'seeds')) return false
  // The first copy of a new replica replaces nothing.
  const hadCopy = (of: Witness): boolean => signsOf(of, 'closed').some(({ atMs }) => atMs <= backAtMs + TIMING.slackMs)
  return members.some((each) => each !== member && hadCopy(each) && since(each, 'flushes'))
}

/** A server that has loaded its data reports where its earlier history ends. */
function isPolledWipe({ member }: Absence, members: readonly Witness[]): boolean {
  const { before, after } = member
  return (
    (before?.persistence?.keys ?? 0) > 0 &&
    after?.persistence?.kind === 'snapshot' &&
    polledLeader(members, 'after') === member &&
    groupOf(after)?.forkedAt === undefined &&
    members.every((each) => each.after?.persistence?.keys === 0)
  )
}

export const isWipe = (absence: Absence, members: readonly Witness[]): boolean =>
  absence.backAtMs !== null &&
  absence.member.before?.persistence?.keys !== 0 &&
  (isLoggedWipe(absence, members) ?? isPolledWipe(absence, members))
