/** The steps for a cluster that was down before its first poll, when only the members' files tell their positions. */
import { JUDGEMENT_MESSAGES, judgementMessage } from '#contract/judgement-messages'
import { joined, listed, t, type Text } from '#core/base'
import { messageText } from '#core/observe'
import { engineOf } from '#console/engines/driver-table'
import { memberOf } from './effects'
import type { Facts } from './facts'
import { causeStep, offers, open, operation, published, step, symptomStep, type Choice } from './steps'

const BY_ELECTION = t`Start every member with its data intact. The members will elect a leader once a majority is back.`
const ONLY_ONE = t`Only one member’s address is known. If the cluster has other members, check those first.`

const FIND_OUT = t`If the cluster is down, set up host access to find out why. Otherwise specify a running member’s address.`

/** Only the hosts can tell a cluster that is down from a wrong address. */
export const askHosts: Choice = ({ record, facts }) => {
  const symptom = facts.symptoms.find(({ advice }) => advice === 'advice.other-address')
  if (!symptom || !record.diagnosis?.unread.some(({ code }) => code === 'no-host')) return []
  const sentence = judgementMessage('step.reworded', { text: FIND_OUT })
  return [{ ...symptomStep(record, symptom), sentence, action: open('host-access') }]
}

function comparisonOf({ members, newest }: NonNullable<Facts['positions']>): Text {
  const positions =
    members.length > 0
      ? t`The members’ positions: ${listed(members.map(({ name, label }) => t`${name} at ${label}`))}.`
      : undefined
  const verdict =
    newest === undefined
      ? t`The members’ histories may have diverged. Back up every data directory, and decide which history to keep.`
      : t`Treat ${newest} as the most advanced member, since no other that may return has newer data.`
  return joined(verdict, positions)
}

/** It names a member only once all positions are known: the wrong one may discard writes that only another holds. */
export const recoverCluster: Choice = ({ record, facts, causes }) => {
  if (facts.downEngine === undefined || (facts.isInPods && record.manager !== undefined)) return []
  const { compare, restart = BY_ELECTION } = engineOf({ engine: facts.downEngine })?.recovery ?? {}
  const removal = causes.flatMap((each) => (each.isPresent === false ? [] : (causeStep(record, each) ?? [])))[0]
  const text = joined(
    facts.members.length === 1 ? ONLY_ONE : undefined,
    facts.positions ? comparisonOf(facts.positions) : compare,
    removal && messageText(removal.sentence, JUDGEMENT_MESSAGES),
    restart,
  )
  const newest = facts.members.find(({ name }) => name === facts.positions?.newest)
  const recovery = {
    ...published(removal ?? step(record, 'restore-members', open('topology'))),
    ...(compare && newest === undefined && { code: 'compare-positions' }),
    sentence: judgementMessage('step.reworded', { text }),
  }
  if (newest === undefined) return [recovery]
  const member = memberOf(record, newest.nodeId)
  const canPlan = offers(record, 'start') && !facts.lacksHostAccess && !newest.lacksHostAccess
  const action = canPlan ? operation('start', { member: newest.nodeId }) : recovery.action
  return [{ ...recovery, member, action, effect: 'starts', followsChange: true }]
}
