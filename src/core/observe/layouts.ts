/** Names what is unusual about a cluster and intended. */
import { engineLayouts } from './engine-issues'
import { about } from './sentence'
import type { Survey } from './survey'
import type { Sentence } from './types'

export function layoutsInWords(survey: Survey): Sentence[] {
  const peers = survey.voices.flatMap(({ group }) => group?.peers ?? [])
  const namesOf = (flag: 'isArchiver' | 'isSubscriber') =>
    [...new Set(peers.flatMap((peer) => (peer[flag] ? [peer.name ?? peer.id] : [])))].map((name) => ({ name }))
  const layouts = [
    ['layout.archive-fed', survey.voices.filter(({ group }) => group?.isFedFromArchive)],
    ['layout.archivers', namesOf('isArchiver')],
    ['layout.subscribers', namesOf('isSubscriber')],
  ] as const
  return [
    ...layouts.flatMap(([key, members]) => (members.length > 0 ? [about(key, members)] : [])),
    ...engineLayouts(survey),
  ]
}
