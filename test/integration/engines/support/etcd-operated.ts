/** An etcd cluster with a console that may operate it, and a store for the writer. */
import { readFileSync } from 'node:fs'
import { onTestFinished } from 'vitest'
import { present } from '#core/base'
import { EtcdEndpoint, type CallOutcome } from '#console/engines/drivers/etcd/endpoint'
import { METHODS, statusSchema } from '#console/engines/drivers/etcd/protocol'
import * as v from 'valibot'
import { EtcdTestCluster, type EtcdOptions } from '../../support/etcd-cluster'
import { operatorGrantsOf } from './grants'
import { OperatedConsole } from './operations'
import type { Store } from './operations-writer'

export const OPERATOR = { user: 'quorate-operator', password: 'operator-sesame' }
const PREFIX = 'written/'
/** A write that a follower forwards during a transfer is dropped, and only a timeout ends it. */
const CALL_TIMEOUT_MS = 2_000

function valueOf<Value>(outcome: CallOutcome<Value>): Value {
  if (!outcome.ok) throw outcome.error
  return outcome.value
}

export const writtenKeys = (listing: string): string[] =>
  listing.split('\n').flatMap((line) => (line.startsWith(PREFIX) ? line.slice(PREFIX.length) : []))

/** Writes to the member that leads when it connects. With `hasAuth` it writes as root. */
export function etcdStore(etcd: EtcdTestCluster, hasAuth = false): Store {
  const { tls: files } = etcd.options
  const read = (file: string): string => readFileSync(file, 'utf8')
  const tls = files && {
    ca: read(files.ca),
    certificate: read(files.clientCertificate),
    key: read(files.clientKey),
    serverName: 'etcd.test',
  }
  const deadline = (): number => Date.now() + CALL_TIMEOUT_MS
  return {
    async connect() {
      const channels = etcd.endpoints.map(
        (endpoint) => new EtcdEndpoint(endpoint, { tls: tls ?? null, tunnel: null, mayChange: true }),
      )
      const close = (): void => {
        for (const each of channels) each.close()
      }
      try {
        const channel = await Promise.any(
          channels.map(async (each) => {
            const { leader, header } = valueOf(await each.call(METHODS.status, {}, statusSchema, null, deadline()))
            if (leader !== header.member_id) throw new Error('not the leader')
            return each
          }),
        )
        const token = hasAuth ? valueOf(await channel.authenticate('root', 'root', deadline())) : null
        const write = async (key: string): Promise<unknown> =>
          valueOf(await channel.call(METHODS.put, { key: Buffer.from(PREFIX + key) }, v.unknown(), token, deadline()))
        return { write, close }
      } catch (error) {
        close()
        throw error
      }
    },
    readAll: () => Promise.resolve(writtenKeys(etcd.must(`get --prefix --keys-only ${PREFIX}`))),
  }
}

/** With `hasAuth`, the console polls as a user without a role, and `OPERATOR` has the grants of the reference. */
export async function operatedEtcd({ hasAuth = false, ...options }: EtcdOptions & { readonly hasAuth?: boolean } = {}) {
  const etcd = await EtcdTestCluster.start({ isCalm: true, ...options })
  onTestFinished(() => etcd.close())
  if (hasAuth) {
    etcd.enableAuth()
    for (const grant of operatorGrantsOf('etcd', OPERATOR.password)) etcd.must(grant.replace('etcdctl ', ''))
  }
  const { tls } = options
  const quorate = await OperatedConsole.start({
    target: {
      engine: tls ? 'etcds' : 'etcd',
      endpoints: etcd.endpoints,
      tls: null,
      auth: hasAuth ? { user: 'quorate', password: 'quorate' } : null,
    },
    attachFlags: tls ? ['--ca', tls.ca, '--cert', tls.clientCertificate, '--key', tls.clientKey] : [],
    ...(hasAuth && { operator: OPERATOR }),
  })
  /** The names of the members that run and do not hang, the leader first. */
  const byRank = async (): Promise<string[]> => (await etcd.byRank()).map(({ name }) => name)
  const idOf = (name: string): string =>
    present(new RegExp(`^(\\w+), \\w+, ${name},`, 'm').exec(etcd.must('member list'))?.[1], `${name} is a member`)
  return { etcd, quorate, store: etcdStore(etcd, hasAuth), byRank, idOf }
}
