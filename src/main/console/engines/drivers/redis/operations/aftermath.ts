/** The steps that follow a promotion, with or without Sentinel. */
import type { Translations } from '#contract/engines'
import { askOrNull } from '#console/operations/members'
import { OperationError, text, type Step } from '#console/operations/verb'
import { isMasterLinkUp, isPrimary } from '../info'
import { sharesHistory, type Roles, type Server } from './candidate'
import type { RedisContext, RedisControl } from './control'
import { namesOf } from './group'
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
  title: text(`Disconnect the clients that remain on ${primary.name}`, `断开仍连接在 ${primary.name} 上的客户端`),
  command: 'CLIENT KILL TYPE normal',
  isOptional: true,
  send: async (context) => void (await disconnectClients(context, primary)),
})

const forgetsRole = (names: string): Translations =>
  text(
    `The configuration file of ${names} is not updated. Correct replicaof in it, or a restart brings back the old role.`,
    `${names} 的配置文件未更新。请手动更正其中的 replicaof，否则重启后会恢复原来的角色。`,
  )

export function unsavedWarnings(servers: readonly Server[]): Translations[] {
  const names = namesOf(servers.filter(({ runId, hasConfigFile }) => runId !== '' && !hasConfigFile))
  return names === ''
    ? []
    : [
        text(
          `There is no configuration file on ${names}. Update --replicaof in the start command, or a restart brings back the old role.`,
          `${names} 没有配置文件。请更新启动命令中的 --replicaof，否则重启后会恢复原来的角色。`,
        ),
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
    title: text(`Save the configuration of ${namesOf(saved)}`, `保存 ${namesOf(saved)} 的配置`),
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
