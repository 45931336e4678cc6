/** Makes a member's role outlast a restart where the engine can, and warns where it will not. */
import * as v from 'valibot'
import { bySurface, joined, t, type Translations } from '#core/base'
import { OperationError } from '#console/operations/verb'
import type { SqlContext } from './control'
import type { ReplicationDialect } from './dialect'
import type { StartMode } from './start-options'
import type { Member } from './state'

const PERSISTED_BEFORE = 'persisted-before'
const RESET = 'RESET PERSIST read_only; RESET PERSIST super_read_only'
const persistedSchema = v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.boolean()))

/** Both variables, because each can override the other at a start. */
export const persistStatements = ({ persistence }: ReplicationDialect, isReadOnly: boolean): string[] =>
  persistence?.statements({ super_read_only: isReadOnly, read_only: isReadOnly }) ?? []

/** A full disk is a reason to switch over, so a rejection is only reported. */
async function tryToPersist(context: SqlContext, { id, name }: Member, statements: readonly string[]): Promise<void> {
  try {
    await context.control(id).change(context, ...statements)
  } catch (error) {
    if (!(error instanceof OperationError)) throw error
    const command = statements.join('; ')
    const advice = t`A restart may change the role of ${name}. To prevent that, run this on that server: ${command}`
    context.report(joined(error.explanation.message, advice))
  }
}

/** The member must be in that role already. */
export const persistRole = (
  context: SqlContext,
  dialect: ReplicationDialect,
  member: Member,
  isReadOnly: boolean,
): Promise<void> => tryToPersist(context, member, persistStatements(dialect, isReadOnly))

/** Journals what `restorePersisted` brings back. */
export async function rememberPersisted(
  context: SqlContext,
  { persistence }: ReplicationDialect,
  primary: Member,
): Promise<void> {
  if (persistence !== null && context.recall(PERSISTED_BEFORE) === undefined)
    context.remember(PERSISTED_BEFORE, JSON.stringify(await persistence.read(context, primary)))
}

/** The primary must be writable again. */
export async function restorePersisted(
  context: SqlContext,
  { persistence }: ReplicationDialect,
  primary: Member,
): Promise<void> {
  const before = context.recall(PERSISTED_BEFORE)
  if (persistence !== null && before !== undefined)
    await tryToPersist(context, primary, persistence.restore(v.parse(persistedSchema, before)))
}

export function whyStartsWritable(
  { readOnly, persistence }: ReplicationDialect,
  { name }: Member,
  mode: StartMode,
): Translations {
  const { isReadOnly, setting, loadsPersisted } = mode
  const ignores = persistence !== null && !loadsPersisted
  return joined(
    isReadOnly === null
      ? t`${name} may start writable: its start options could not be read on its host.`
      : setting
        ? t`${name} would start writable: its start options include ${setting}.`
        : t`${name} would start writable: its start options do not include ${readOnly}.`,
    ignores
      ? t`SET PERSIST does not help if the server starts with --no-defaults or persisted_globals_load=OFF.`
      : undefined,
  )
}

export const setReadOnlyAdvice = ({ readOnly }: ReplicationDialect, { setting }: StartMode): Translations =>
  setting === ''
    ? t`Add ${readOnly}=ON to the member’s option file before you restart it.`
    : t`Change that option to ON before you restart the member.`

/** For a member that is no longer the primary. */
export const demotedWarnings = (dialect: ReplicationDialect, member: Member, mode: StartMode): Translations[] =>
  mode.isReadOnly === true ? [] : [joined(whyStartsWritable(dialect, member, mode), setReadOnlyAdvice(dialect, mode))]

/** Starting every server read-only is a safeguard, which the persisted role of a primary overrides. */
export const overridesSafeguard = ({ name }: Member): Translations =>
  t`Unlike the current primary, ${name} will start writable, even after a failover has replaced it. To prevent that, run this on it afterwards: ${RESET}`

/** For a member that is, or becomes, the primary. */
export function primaryWarnings(
  { readOnly }: ReplicationDialect,
  { name }: Member,
  { isReadOnly, setting }: StartMode,
): Translations[] {
  if (isReadOnly === false) return []
  return [
    isReadOnly
      ? t`After a restart, ${name} will be read-only and writes will stop: its start options include ${setting}. Remove that option, or run SET GLOBAL read_only = 0 after the restart.`
      : t`The start options of ${name} could not be read on its host${bySurface(t` (quorate cluster service)`, '')}. If they include ${readOnly}, writes will stop after a restart.`,
  ]
}
