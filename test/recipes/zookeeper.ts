import { chosenPrograms } from '../integration/engines/support/versions'
import type { Command, Place } from './place'

const FROM_MAVEN = chosenPrograms('zookeeper')
const NETTY = ['netty-codec', 'netty-resolver', 'netty-transport-native-unix-common']

/** The command before a class name. The first compiler alone and the simplest collector start fastest. */
export const java = (loggerJars = ['slf4j-simple']): Command => [
  'java',
  '-Xmx96m',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-XX:-UsePerfData',
  '-cp',
  FROM_MAVEN === null
    ? ['zookeeper', ...loggerJars, ...NETTY].map((name) => `/usr/share/java/${name}.jar`).join(':')
    : `${FROM_MAVEN}/*`,
]

interface Server {
  readonly id: number
  readonly dataDir: string
  /** From `java`, with further flags. */
  readonly jvm: Command
  /** Further lines of zoo.cfg, with the timers and the servers. */
  readonly settings: readonly string[]
}

export function serveZooKeeper<Spawned>(place: Place<Spawned>, { id, dataDir, jvm, settings }: Server): Spawned {
  const file = `${dataDir}/zoo.cfg`
  place.write(`${dataDir}/myid`, [String(id)])
  place.write(file, [`dataDir=${dataDir}`, 'admin.enableServer=false', ...settings])
  return place.serve([...jvm, 'org.apache.zookeeper.server.quorum.QuorumPeerMain', file])
}
