import type { WritesOnHost } from '#contract/lost-writes'
import { PATIENCE_MS, type Site } from '../../bed'
import { until } from '../../integration/support/until'

/** Prints saved WAL without its page headers, which may split a key. */
export const READ_WAL = `cat pg_wal/???????????????????????? | perl -e '$/ = \\8192; print substr($_, unpack("x2 S", $_) & 2 ? 40 : 24) while <>' | tr -cs '0-9a-f-' ' '`

/** Waits until an incident has the lost writes in this state. */
export function untilOnIncident({ quorate }: Site, state: WritesOnHost['state']): Promise<WritesOnHost> {
  const list = async () =>
    (await quorate.call('incidents.list', { clusterId: null, fromMs: 0, toMs: null, limit: 20 })).flatMap(
      ({ lostWrites = [] }) => lostWrites,
    )
  return until(
    `lost writes that are ${state}`,
    PATIENCE_MS / 3,
    async () => (await list()).find(({ onHost }) => onHost?.state === state)?.onHost ?? false,
    async () => JSON.stringify(await list()),
  )
}
