import { globSync } from 'node:fs'
import path from 'node:path'
import { IS_OLDEST, programsOf } from '../integration/engines/support/versions'
import type { Command, Place } from './place'

export const PROGRAMS = programsOf('opensearch')
const INSTALLED = path.join(PROGRAMS ?? '', '../libexec/opensearch')
export const NODES = ['n1', 'n2', 'n3'] as const
/** The server refuses root. */
export const USER = 'daemon'

/** Returns the script that makes a node's home. Of the modules it needs only the transport. */
const homeScript = (home: string): string => `mkdir -p ${home} && cd ${home}
  mkdir -p bin config lib logs modules plugins tmp
  cp -r ${INSTALLED}/modules/transport-netty4 modules
  cp ${INSTALLED}/config/log4j2.properties ${INSTALLED}/config/opensearch.yml config`

/** Without the launcher's further JVMs and its Java agent, which double the time to start. */
const serverCommand = (home: string, name: string, settings: readonly string[], voters: readonly string[]): Command => [
  // Version 2 needs the security manager, which the package's own Java no longer has.
  IS_OLDEST ? 'java' : `${PROGRAMS}/java`,
  ...'-Xms384m -Xmx384m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xverify:none'.split(' '),
  ...'--enable-native-access=ALL-UNNAMED -Dlog4j2.disable.jmx=true -Dlog4j.shutdownHookEnabled=false'.split(' '),
  ...globSync(`${INSTALLED}/agent/*-bootstrap-*.jar`).map((jar) => `-Xbootclasspath/a:${jar}`),
  `-Djava.io.tmpdir=${home}/tmp`,
  `-Dopensearch.path.home=${home}`,
  `-Dopensearch.path.conf=${home}/config`,
  '-Dopensearch.distribution.type=tar',
  '-cp',
  `${INSTALLED}/lib/*`,
  'org.opensearch.bootstrap.OpenSearch',
  ...[
    'cluster.name=shop',
    `node.name=${name}`,
    `node.attr.zone=zone-${name}`,
    `cluster.initial_cluster_manager_nodes=${voters.join()}`,
    'cluster.info.update.interval=10s',
    'node.store.allow_mmap=false',
    'bootstrap.system_call_filter=false',
    ...settings,
  ].map((setting) => `-E${setting}`),
]

/** The place must run tools and the server as the same user. */
export async function serveOpenSearch(
  place: Place,
  home: string,
  settings: readonly string[],
  voters: readonly string[] = NODES,
): Promise<void> {
  await place.run(['sh', '-ec', homeScript(home)])
  await place.serve(serverCommand(home, place.name, settings, voters))
}
