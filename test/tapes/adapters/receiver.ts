/** Receivers are on no tape. Each delivery succeeds, and the deck gets its pages. */
import type { Attempt } from '#console/alerting/health/receivers/deliver'
import { toPage } from '#console/alerting/health/receivers/page'
import type { Deck } from '../deck'

export async function receiver(deck: Deck, { notifications, language }: Attempt): Promise<null> {
  for (const each of notifications) deck.onPage?.(toPage(each, language))
  return null
}
