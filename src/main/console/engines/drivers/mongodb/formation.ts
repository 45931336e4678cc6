/** What a server declares about its place in a replica set. */
import * as v from 'valibot'
import { splitHostPort } from '#core/base'
import { parseAddress, type Declaration } from '#core/formation'
import type { DeclarationSource, Formation, Launched } from '../../formation'
import type { MongoControl } from './operations/control'
import { helloSchema } from './responses'

const DEFAULT_PORT = 27017
const SET_NAME = 'replication.replSetName'

/** An option overrides the file, which is YAML or has the older form `replSet = NAME`. */
function setNameOf(launched: Launched | null): string | undefined {
  const inFiles = launched?.files.map(
    ({ text }) => /^\s*replSet(?:Name)?\s*[:=]\s*["']?([^\s"'#]+)/m.exec(text ?? '')?.[1],
  )
  // The name may be followed by a list of seeds.
  return (launched?.options.get('replSet') ?? inFiles?.findLast(Boolean))?.split('/')[0]
}

/** `hello` needs no login, so a server without users responds to it too. */
async function declare({ endpoint, launched, inspect }: DeclarationSource): Promise<Declaration> {
  const hello = await inspect(async (control: MongoControl) =>
    v.parse(helloSchema, await control.read({ hello: 1 })),
  ).catch(() => null)
  const listed = hello ? [...hello.hosts, ...hello.passives, ...hello.arbiters] : []
  const entries = listed.flatMap((each) => parseAddress(each, DEFAULT_PORT) ?? [])
  const address = parseAddress(hello?.me ?? '', DEFAULT_PORT) ?? { host: null, port: splitHostPort(endpoint).port }
  const setName = setNameOf(launched) ?? hello?.setName
  return {
    ports: [{ purpose: 'peer', ...address, setting: 'members[n].host', listenSetting: 'net.bindIp' }],
    ...(entries.length > 0 && { peers: { setting: 'rs.conf()', purpose: 'peer', entries } }),
    identity: setName === undefined ? [] : [{ setting: SET_NAME, value: setName }],
  }
}

export const FORMATION: Formation = {
  settings: ['replSet', 'replSetName'],
  isOutside: ({ groups }) => groups.every(({ leaderId }) => leaderId === null),
  declare,
  rejections: [
    {
      refusal: 'login',
      pattern: /^(?:Authentication failed|Failed to authenticate)(?=.*=__system\b).*\b(?:client|remote)=(?<peer>\S+)/s,
      setting: 'security.keyFile',
    },
    {
      refusal: 'identity',
      pattern: /^Heartbeat failed(?=.*replica set (?:IDs|names) do not match).*\btarget=(?<peer>\S+)/s,
      isLoggedByJoiner: true,
    },
  ],
}
