import { messagePath } from '../../composables/message/useMessageFormatter'

const PREFIX = 'sentences.'

/** Escapes the dots in message keys, since a catalogue treats a dot as a path separator. */
export function escapeMessageKeys(messages: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(messages).map(([key, text]) => [messagePath(key).slice(PREFIX.length), text]),
  )
}
