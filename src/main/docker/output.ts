/** What a container has written to standard output and standard error. */
import { Readable } from 'node:stream'
import type { ApiRequest, DockerClient } from './client'
import type { Container } from './container'
import type { Attempt } from './machine'
import { createUnframer } from './process'

/** Each line begins with its time. `query` has the other parameters of GET /containers/ID/logs. */
export function readOutput<Value>(
  client: DockerClient,
  { id, hasTerminal }: Container,
  { query, ...deadline }: Pick<ApiRequest, 'signal' | 'timeoutMs'> & { readonly query: string },
  read: (output: Readable) => Promise<Value>,
): Attempt<Value> {
  const path = `/containers/${id}/logs?stdout=1&stderr=1&timestamps=1&${query}`
  return client.stream({ path, ...deadline }, (body) =>
    read(hasTerminal ? body : Readable.from(body.map(createUnframer()), { objectMode: false })),
  )
}
