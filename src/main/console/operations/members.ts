/** Requests to members that may hang, and the condition on those that an operation does not act on. */
import * as v from 'valibot'
import { joined, listedNames, remedy, t, type Translations } from '#core/base'
import { EMPTY_HISTORY, isAccountedFor } from '#core/leadership'
import { withTimeoutOr } from '../platform/time/with-timeout'
import { OperationError, type ClusterSnapshot, type Condition, type Context, type VerbRequest } from './verb'

const RESPONSE_TIMEOUT_MS = 2_000
const BYSTANDERS = 'bystanders-respond'

interface Member {
  readonly id: string
  readonly name: string
}

export const namesOf = (members: readonly Pick<Member, 'name'>[]): string => members.map(({ name }) => name).join(', ')

export const noResponse = (name: string): OperationError =>
  new OperationError({
    message: t`${name} is not responding.`,
    advice: t`Check that the member is running and reachable, and try again.`,
  })

/**
 * Resolves to null if the member does not respond in time. A rejection or a malformed response is no silence, and is
 * thrown. The request is not cancelled.
 */
export const askOrNull = <Control, Value>(
  context: Context<Control>,
  { id }: Pick<Member, 'id'>,
  ask: (control: Control) => Promise<Value>,
  timeoutMs = RESPONSE_TIMEOUT_MS,
): Promise<Value | null> =>
  withTimeoutOr(
    (async () => ask(context.control(id)))().catch((error: unknown) => {
      if (error instanceof OperationError || error instanceof v.ValiError || context.signal.aborted) throw error
      return null
    }),
    timeoutMs,
    null,
  )

/** Throws an OperationError if the member does not respond in time. */
export async function askOrFail<Control, Value>(
  context: Context<Control>,
  member: Member,
  ask: (control: Control) => Promise<Value>,
): Promise<Value> {
  const response = await askOrNull(context, member, async (control) => ({ value: await ask(control) }))
  if (response === null) throw noResponse(member.name)
  return response.value
}

export const mayBystandersHang = ({ waive }: VerbRequest): boolean => waive.includes(BYSTANDERS)

interface BystanderOptions extends Partial<Pick<Condition<unknown>, 'text' | 'timeoutMs'>> {
  /** Replaces "No response from …". */
  readonly describe?: (names: string) => Translations
  /** What a waiver means. */
  readonly consequence?: Translations
}

/** Unknown, and so waivable, while `findMissing` returns a member. */
export const bystandersCondition = <Control>(
  findMissing: (context: Context<Control>) => Promise<readonly Pick<Member, 'name'>[]>,
  { describe, consequence, ...overrides }: BystanderOptions = {},
): Condition<Control> => ({
  code: BYSTANDERS,
  text: t`The other members are responding`,
  canWaive: true,
  ...overrides,
  async check(context) {
    const names = namesOf(await findMissing(context))
    if (names === '') return null
    throw new OperationError({
      message: describe?.(names) ?? t`No response from ${listedNames(names)}.`,
      advice: joined(
        consequence,
        t`Bring those members back. To continue without them, skip this check: ${remedy.waive(BYSTANDERS)}`,
      ),
    })
  },
})

/** Leaves out the members that a failover to the candidate need not wait for. */
export const unaccounted = <Each extends Member>(
  cluster: ClusterSnapshot,
  members: readonly Each[],
  candidateId: string,
): Each[] =>
  members.filter(({ id }) => !isAccountedFor(id, candidateId, cluster.moment, cluster.leadership ?? EMPTY_HISTORY))

/** Returns the members for which `read` resolves to null. */
export async function silentAmong<Each>(
  members: readonly Each[],
  read: (member: Each) => Promise<unknown>,
): Promise<Each[]> {
  const responses = await Promise.all(members.map((each) => read(each)))
  return members.filter((_, i) => responses[i] === null)
}
