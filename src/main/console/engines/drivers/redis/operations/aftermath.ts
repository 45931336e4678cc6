/** The steps that follow a promotion, with or without Sentinel. */
import { listedNames, t, type Translations } from '#core/base'
import { askOrNull, namesOf } from '#console/operations/members'
import { OperationError, type Step } from '#console/operations/verb'
import { isMasterLinkUp, isPrimary } from '../info'
import { sharesHistory, type Roles, type Server } from './candidate'
import type { RedisContext, RedisControl } from './control'
import type { Fields } from '../fields'

/** Allows for a full resynchronization. */
export const SETTLE_TIMEOUT_MS = 120_000

export const follows = (replica: Fields, primary: Fields): boolean =>
  isPrimary(primary) && isMasterLinkUp(replica) && sharesHistory(replica, primary)

export const disconnectClients = (context: RedisContext, { id }: Server): Promise<unknown> =>
  context.control(id).send('client', 'kill', 'type', 'normal')

/** Persists a role as soon as it has changed. A rejection is left to `saveConfiguration` to report. */
export async function tryToSave(context: RedisContext, { id, hasConfigFile }: Server): Promise<void> {
  try {
    if (hasConfigFile) await context.control(id).send('config', 'rewrite')
  } catch (error) {
    if (!(error instanceof OperationError)) throw error
  }
}

export const rewriteLine = ({ hasConfigFile }: Server): string => (hasConfigFile ? '\nCONFIG REWRITE' : '')

export const redirectClients = ({ primary }: Roles): Step<RedisControl> => ({
  id: 'redirect-clients',
  memberId: primary.id,
  title: t`Disconnect the clients that remain on ${primary.name}`,
  command: 'CLIENT KILL TYPE normal',
  isOptional: true,
  send: async (context) => void (await disconnectClients(context, primary)),
})

const forgetsRole = (names: string): Translations =>
  t`The configuration file on ${listedNames(names)} will not be updated. Correct its replicaof setting yourself, or a restart will bring back the old role.`

export function unsavedWarnings(servers: readonly Server[]): Translations[] {
  const names = namesOf(servers.filter(({ runId, hasConfigFile }) => runId !== '' && !hasConfigFile))
  return names === ''
    ? []
    : [
        t`There is no configuration file on ${listedNames(names)}. Update --replicaof in the start command, or a restart will bring back the old role.`,
      ]
}

/** A file that cannot be rewritten, as in most containers, is reported and does not fail the operation. */
export function saveConfiguration(
  servers: readonly Pick<Server, 'id' | 'name' | 'hasConfigFile'>[],
): Step<RedisControl>[] {
  const saved = servers.filter(({ hasConfigFile }) => hasConfigFile)
  if (saved.length === 0) return []
  const step: Step<RedisControl> = {
    id: 'save-configuration',
    memberId: null,
    title: t`Save the configuration of ${listedNames(namesOf(saved))}`,
    command: 'CONFIG REWRITE',
    isOptional: true,
    async send(context) {
      const replies = await Promise.all(
        saved.map((server) =>
          askOrNull(context, server, (control) => control.send('config', 'rewrite')).catch((error: unknown) => {
            if (error instanceof OperationError) context.report(error.explanation.message)
          }),
        ),
      )
      const failed = saved.filter((_, i) => replies[i] !== 'OK')
      if (failed.length > 0) context.report(forgetsRole(namesOf(failed)))
    },
  }
  return [step]
}
