import { expect, test } from 'vitest'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { formatInEnglish } from '../engines/messages'
import { checkReceiver } from './receivers'

test.each([null, { atMs: 0, reason: 'It responded with 404.', hint: 'Check the URL.' }])(
  'the remedy names the receiver by its id, since two may have one name: %j',
  async (failure) => {
    const last = { id: 'r2', name: 'http://127.0.0.1:9093', deliveredAtMs: null, failure, isDown: false }
    const { remedy } = await checkReceiver(last, undefined, { secrets: MEMORY_ONLY_SECRET_STORE, isLive: true })
    expect(formatInEnglish(remedy!)).toMatch(/quorate alerts receivers test r2$/)
  },
)
