/** The frame of every driver's `readFiles`. */
import { asTranslations, errorText, joined, mapText, redactMessage, remedy, t, type Translations } from '#core/base'
import type { Files } from '#core/leadership'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { memberName, OperationError, type ClusterSnapshot } from '../verb'
import type { Repair } from './hook'
import { fieldsOf } from './host'
import { repairOf } from './request'
import { IS_ABSENT } from './start-role'

/** For all reads of one member. */
const DEADLINE_MS = 8_000
/** For a program that decodes a log, so that it ends on its host before the deadline. */
export const DECODE_SECONDS = 6

/** Ends the script unless "$dir" holds data, and else enters it. Fails if it or a parent cannot be searched. */
export const EXIT_WITHOUT_DATA = `${IS_ABSENT}
if is_marked; then echo data=incomplete; exit; elif is_absent "$dir"; then echo data=none; exit; fi
[ -r "$dir" ] && cd "$dir" && found=$(entries "$dir" -print -quit) || fail "$(id -un) may not read $dir."
[ -n "$found" ] || { echo data=none; exit; }`

/** Null unless `EXIT_WITHOUT_DATA` has ended the script. */
export function parseNoData(output: string, name: string): Files | null {
  const { data } = fieldsOf(output)
  if (data === 'incomplete') return { data: 'nothing', why: t`A repair has left ${name}’s data incomplete.` }
  return data === 'none' ? { data: 'nothing', why: t`${name}’s data directory is missing or empty.` } : null
}

export interface Unread {
  readonly failure: Translations
}

export function unread(error: unknown): Unread {
  const { message, advice } =
    error instanceof OperationError
      ? error.explanation
      : { message: asTranslations(errorText(error)), advice: undefined }
  const redacted = mapText(message, (each) => redactMessage(each))
  return { failure: joined(redacted, advice) }
}

/** Never rejects, and resolves by the deadline. */
export const inTime = <Reading>(reading: Promise<Reading>, name: string): Promise<Reading | Unread> =>
  withTimeoutOr(reading.catch(unread), DEADLINE_MS, {
    failure: t`${name}’s files could not be read in time. Check its host and its disk.`,
  })

/** Reads the members in parallel. A member that fails or hangs affects no other. */
export async function readEach<Reading>(
  cluster: ClusterSnapshot,
  memberIds: readonly string[],
  read: (repair: Repair) => Promise<Reading>,
): Promise<Record<string, Reading | Unread>> {
  async function readOne(id: string): Promise<Reading | Unread> {
    const name = memberName(cluster, id)
    const repair = repairOf(cluster, { member: id, waive: [] })
    if ('code' in repair)
      return {
        failure: t`Quorate cannot read ${name}’s files without host access. Specify the member’s host ${remedy.with('cluster service')}`,
      }
    return inTime(read(repair), name)
  }
  return Object.fromEntries(await Promise.all(memberIds.map(async (id) => [id, await readOne(id)] as const)))
}
