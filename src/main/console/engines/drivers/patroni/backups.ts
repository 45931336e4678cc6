/** The backups of the members' PostgreSQL. */
import type { EngineBackups } from '../../backups'
import { BACKUPS as POSTGRES } from '../postgres/backups'
import type { PatroniControl } from './operations/control'

export const BACKUPS: EngineBackups<PatroniControl> = {
  tools: POSTGRES.tools,
  read: (context) =>
    POSTGRES.read({
      ...context,
      onLeader: (read) =>
        context.onLeader((control, address) => control.inDatabase(address, (database) => read(database, address))),
    }),
}
