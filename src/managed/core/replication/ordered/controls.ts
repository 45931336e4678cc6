/**
 * Operator requests to the primary or head: membership changes and leadership transfer. Each is validated here, and
 * stays pending until one new configuration fulfils it.
 *
 * A _control_ is such a request, and its _token_ identifies it in the outcome. The _roster_ lists all configured nodes;
 * a configuration's `members` are those that are in sync. The first member is the primary or head. The `validate…`
 * functions return a refusal, or null if the request may proceed.
 */
import type { Control, ControlOutcome, MemberChange } from '../../machine'
import { ROSTER_MAX, type Configuration } from './configuration'
import { isResponsive } from './failure-detector'
import type { OrderedState } from './state'

const refused = (code: Extract<ControlOutcome, { kind: 'refused' }>['code'], message: string): ControlOutcome => ({
  kind: 'refused',
  code,
  message,
})

/**
 * Returns the configuration after the request. A new member enters only the roster, and joins once it has caught up.
 */
export function withControl(configuration: Configuration, control: Control): Configuration {
  const { members } = configuration
  if (control.kind === 'transfer-leadership')
    return {
      ...configuration,
      members: [...members.filter(({ id }) => id === control.to), ...members.filter(({ id }) => id !== control.to)],
    }
  const roster = new Map(configuration.roster.map((each) => [each.id, each]))
  for (const change of control.changes) {
    if (change.kind === 'remove') roster.delete(change.id)
    else roster.set(change.id, change)
  }
  return { ...configuration, members: members.filter(({ id }) => roster.has(id)), roster: [...roster.values()] }
}

function isFulfilled({ members, roster }: Configuration, control: Control): boolean {
  if (control.kind === 'transfer-leadership') return members[0]?.id === control.to
  return control.changes.every(
    (change) =>
      roster.find(({ id }) => id === change.id)?.address === (change.kind === 'set' ? change.address : undefined),
  )
}

export function beginControl(state: OrderedState, token: number, request: Control): void {
  const control =
    request.kind === 'transfer-leadership'
      ? { ...request, to: request.to ?? state.epoch.others.find((id) => isResponsive(state, id)) ?? null }
      : request
  const outcome = validateControl(state, control)
  if (outcome === null) state.pendingControl = { token, control, untilTick: state.ticks + 2 * state.longTimeoutTicks }
  else state.out.controls.push({ token, outcome })
}

function validateControl(state: OrderedState, control: Control): ControlOutcome | null {
  if (!state.acceptsWrites) return { kind: 'not-leader', leaderId: state.leaderId }
  if (state.pendingControl !== null)
    return refused('change-in-flight', 'Another change of the configuration is under way.')
  const refusal =
    control.kind === 'transfer-leadership'
      ? validateTransfer(state, control.to)
      : validateChanges(state, control.changes)
  return (
    refusal ??
    (isFulfilled(state.epoch.configuration, control)
      ? refused('nothing-to-do', 'The configuration is like that already.')
      : null)
  )
}

function validateTransfer(state: OrderedState, to: string | null): ControlOutcome | null {
  if (to === null) return refused('not-ready', 'No other member can take over.')
  const target = state.epoch.reportedMembers.find(({ id }) => id === to)
  if (target === undefined) return refused('no-such-member', `${to} is no member that holds data.`)
  return target.voter && isResponsive(state, to) ? null : refused('not-ready', `${to} is left out or does not answer.`)
}

function validateChanges(state: OrderedState, changes: readonly MemberChange[]): ControlOutcome | null {
  const { configuration } = state.epoch
  if (new Set(changes.map(({ id }) => id)).size < changes.length)
    return refused('not-supported', 'A change may name each member only once.')
  for (const change of changes) {
    if (change.kind === 'remove' && !configuration.roster.some(({ id }) => id === change.id))
      return refused('no-such-member', `${change.id} is no member that holds data.`)
    if (change.kind === 'set' && change.member !== 'voter' && !(change.member === 'learner' && change.promote))
      return refused('not-supported', 'Every member of this group holds all data.')
  }
  const { members, roster } = withControl(configuration, { kind: 'change-members', changes, mode: 'auto' })
  if (roster.length > ROSTER_MAX) return refused('not-supported', `At most ${ROSTER_MAX} members can hold data.`)
  return members.some(({ id }) => isResponsive(state, id))
    ? null
    : refused('would-lose-quorum', 'No member that holds the data would be left.')
}

/** Reports the pending request's outcome once it is fulfilled, has timed out, or this member no longer leads. */
export function settleControl(state: OrderedState): void {
  const { pendingControl, epoch } = state
  if (pendingControl === null) return
  const isDone = isFulfilled(epoch.configuration, pendingControl.control)
  if (!isDone && epoch.isLeader && state.ticks < pendingControl.untilTick) return
  state.pendingControl = null
  state.out.controls.push({
    token: pendingControl.token,
    outcome: isDone ? { kind: 'done' } : { kind: 'unknown', why: epoch.isLeader ? 'timed-out' : 'leadership-lost' },
  })
}
