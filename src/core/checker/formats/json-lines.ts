import { parseExactJson } from '../../base'
import type { Value } from '../values'

/** Undefined where the text is no JSON. */
export const parseJson = (text: string): Value | undefined => parseExactJson(text) as Value | undefined
