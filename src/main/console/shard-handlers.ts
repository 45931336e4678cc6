/** Handlers of contract/shards.ts. */
import type { shardsContract } from '../../contract/shards'
import { fail } from '../../core/base'
import type { Handlers } from '../../wire/handlers'

const notSharded = () => fail('not-sharded', 'This cluster was made without shards.')

export const shardHandlers = (): Handlers<typeof shardsContract> => ({ 'shards.state': notSharded, 'shards.plan': notSharded, 'shards.change': notSharded })
