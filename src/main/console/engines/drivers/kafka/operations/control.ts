/** A broker's connection for operations and readiness. Each request has a deadline. */
import { errorText, mapText, remedy, t, TextError } from '#core/base'
import { OperationError } from '#console/operations/verb'
import { DriverError } from '#console/engines/connection/errors'
import type { MemberConnection } from '#console/engines/connection/member-connection'
import { KafkaClient } from '../client'
import { API_ERROR, KafkaError, type ApiName, type RequestOf, type ResponseOf } from '../codec'
import { DeniedError } from '#console/engines/connection/denial'

const TIMEOUT_MS: Partial<Record<ApiName, number>> = { API_VERSIONS: 3_000, DESCRIBE_QUORUM: 3_000 }
export const REQUEST_TIMEOUT_MS = 10_000
export const RESOURCE = { topic: 2, broker: 4 }

export const GRANT_ADVICE = t`The login for changes needs Describe and DescribeConfigs on all topics, and Alter on the cluster. Set that login ${remedy.with('cluster operator')}`

export type Config = ResponseOf<'DESCRIBE_CONFIGS'>['results'][number]['configs'][number]

function explain(error: unknown): unknown {
  const isDenied =
    (error instanceof KafkaError && error.errorCode === API_ERROR.CLUSTER_AUTHORIZATION_FAILED) ||
    (error instanceof DriverError && error.connectionError.reachability === 'auth-failed')
  if (!isDenied) return error
  const reason = mapText(errorText(error), (each) => each.replace(/[.。]$/, ''))
  const message = t`Kafka denied the request: ${reason}.`
  return new OperationError({ message, advice: GRANT_ADVICE }, { hadNoEffect: true, cause: new DeniedError(reason) })
}

export class Control {
  readonly #client: KafkaClient
  readonly #quorumClient: KafkaClient

  constructor(connection: MemberConnection) {
    this.#client = new KafkaClient(connection)
    this.#quorumClient = new KafkaClient(connection)
  }

  /** Throws an OperationError if the login or a right is the obstacle. */
  async send<Name extends ApiName>(name: Name, request: RequestOf<Name>): Promise<ResponseOf<Name>> {
    const client = name === 'DESCRIBE_QUORUM' ? this.#quorumClient : this.#client
    const expire = (): void => client.disconnect(new TextError(t`The member did not respond in time.`))
    const timer = setTimeout(expire, TIMEOUT_MS[name] ?? REQUEST_TIMEOUT_MS)
    try {
      return await client.send(name, request)
    } catch (error) {
      throw explain(error)
    } finally {
      clearTimeout(timer)
    }
  }

  /** By resource. One that may not be described is missing. */
  async configs(resourceType: number, names: readonly string[], keys: string[] | null): Promise<Map<string, Config[]>> {
    const resources = names.map((resourceName) => ({ resourceType, resourceName, configurationKeys: keys }))
    const { results } = await this.send('DESCRIBE_CONFIGS', { resources, includeSynonyms: false })
    return new Map(results.flatMap((each) => (each.errorCode === 0 ? [[each.resourceName, each.configs]] : [])))
  }

  close(): void {
    this.#client.close()
  }
}
