/** What resources.test.ts needs of a kind. Each has a file `KIND.sample.ts` here, which exports `sample`. */
import { existsSync } from 'node:fs'
import path from 'node:path'
import type { Spec } from '#contract/resources'

export interface Surroundings {
  /** An unused DNS label. */
  readonly name: string
  /** The name of an attached etcd, for a kind that can belong to a cluster. */
  readonly cluster: string
  /** `host:port` of an etcd that is not attached. */
  readonly endpoint: string
  /** For every secret field. It must show nowhere. */
  readonly secret: string
  /** An HTTP server that responds with 200. */
  readonly url: string
  /** Another Quorate. It accepts the tokens `secret` and `${secret}-2`. */
  readonly server: string
  /** Two free ones. */
  readonly ports: readonly number[]
  readonly directory: string
}

export type Sample = (surroundings: Surroundings) => {
  /** What is added. With a `local` field, only the terminal may do that. */
  readonly spec: Spec
  /** A merge patch without `local` or `address` fields, spelled as `specOf` spells it. */
  readonly change: Spec
  /** For a kind whose entries exist without being added: the name of the one that `spec` is applied to. */
  readonly existing?: string
  /** False if an export leaves it out, although the file has a section for its kind. */
  readonly isExported?: false
}

export async function sampleOf(kind: string): Promise<Sample> {
  const file = path.join(import.meta.dirname, `${kind}.sample.ts`)
  if (existsSync(file)) return ((await import(file)) as { sample: Sample }).sample
  throw new Error(
    `The kind ${kind} has no sample. Create ${file}, like token.sample.ts beside it:\n` +
      'export const sample: Sample = ({ name }) => ({ spec: { name, ... }, change: { ... } })',
  )
}
