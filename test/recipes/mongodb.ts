import path from 'node:path'
import { IS_OLDEST, programsOf } from '../integration/engines/support/versions'
import type { Place } from './place'

const SET = 'rs'

export const serveMongodb = <Spawned>(place: Place<Spawned>, dataDir: string, flags: readonly string[]): Spawned =>
  place.serve([
    path.join(programsOf('mongodb') ?? '', 'mongod'),
    ...['--replSet', SET, '--dbpath', dataDir, '--wiredTigerCacheSizeGB', '0.25', '--oplogSize', '64'],
    '--setParameter=diagnosticDataCollectionEnabled=false',
    ...(IS_OLDEST ? [] : ['--setParameter=shutdownTimeoutMillisForSignaledShutdown=100']),
    ...flags,
  ])

/** The command that forms the set. Each member has at least its `host`. */
export const initiateCommand = (members: readonly object[], settings: object) => ({
  replSetInitiate: { _id: SET, members: members.map((member, _id) => ({ _id, ...member })), settings },
})
