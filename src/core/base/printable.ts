/** Makes text from users and members harmless to display. */

/** Terminals obey control characters, and bidirectional controls reorder the text that follows them. */
const CONTROLS = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu

/**
 * Replaces control characters, other than tabs and line ends, with escapes such as `\u001b`. JSON has such characters
 * only inside strings, so it stays valid and keeps its values.
 */
export const escapeControls = (text: string): string =>
  text.replace(CONTROLS, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)

/** Also replaces tabs and line ends with spaces. Otherwise a name could add lines that look like Quorate's own. */
export const oneLine = (text: string): string => escapeControls(text.replace(/\r\n|[\t\n]/g, ' '))

/** Ends a peer's text with a full stop, so that it does not run into the next sentence. */
export const asSentence = (text: string): string => (/[.!?…。]$/.test(text) ? text : `${text}.`)
