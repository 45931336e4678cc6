/** What a member declares about its place in a cluster. It names no peers: it finds them in the store. */
import { parseDocument } from 'yaml'
import { parseAddress, type AdvertisedPort, type Declaration, type Purpose } from '#core/formation'
import { isUnknown } from '#core/observation'
import type { DeclarationSource, Formation, Launched } from '../../formation'
import { rejectionsOf } from '../postgres/formation'
import { firstValue } from './discovery'

const KEYS = ['scope', 'name', 'restapi.connect_address', 'postgresql.connect_address']
const variableOf = (key: string): string => `PATRONI_${key.replace('.', '_').toUpperCase()}`

/** The environment overrides the file. */
const valueOf = (launched: Launched | null, key: string): string | undefined =>
  launched?.environment?.get(variableOf(key)) ??
  launched?.files.map(({ text }) => firstValue(parseDocument(text ?? ''), key)).findLast(Boolean)

function portOf(purpose: Purpose, section: string, advertised: string | undefined): AdvertisedPort[] {
  const address = parseAddress(advertised ?? '', purpose === 'management' ? 8008 : 5432)
  return address
    ? [{ purpose, ...address, setting: `${section}.connect_address`, listenSetting: `${section}.listen` }]
    : []
}

function declare({ launched, observation }: DeclarationSource): Declaration {
  const reported = observation?.extras['scope']
  const scope = typeof reported === 'string' ? reported : valueOf(launched, 'scope')
  const name = valueOf(launched, 'name')
  // Until a replica has its copy, Patroni runs without PostgreSQL, and nothing is meant to listen there.
  const database = observation?.groups.some(({ role }) => !isUnknown(role))
    ? (observation.clientAddress ?? valueOf(launched, 'postgresql.connect_address'))
    : undefined
  return {
    ...(name !== undefined && { name }),
    ports: [
      ...portOf('replication', 'postgresql', database),
      ...portOf('management', 'restapi', valueOf(launched, 'restapi.connect_address')),
    ],
    identity: scope === undefined ? [] : [{ setting: 'scope', value: scope }],
  }
}

export const FORMATION: Formation = {
  settings: KEYS.flatMap((key) => [key.replace(/.*\./, ''), variableOf(key)]),
  isOutside: ({ groups }) => groups.every(({ role }) => isUnknown(role)),
  declare,
  rejections: rejectionsOf('postgresql.authentication.replication'),
}
