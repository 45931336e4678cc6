/** SQL expressions with which the server keeps its secrets to itself. What they return is redacted as usual. */
import pg from 'pg'
import { COMMAND_WORDS, CONNINFO_KEYWORD } from '#core/base'
import { CHECKSUM_DIGITS, SECRET_NAME, SECRET_STATEMENT, SWITCH } from '../../readiness/withheld'

const pattern = (of: RegExp | string): string => pg.escapeLiteral(typeof of === 'string' ? of : of.source)
const { harmless, separator, programName, plain, plainProgram, plainOption, secretOption, urlOrigin } = COMMAND_WORDS

/** Each shell word, after its white space. */
const WORDS = String.raw`(\s*)((?:'[^']*'?|"(?:[^"\\]|\\.)*"?|\$\([^)]*\)?|\\.?|[^\s;'"\\])+|;)`
const ASSIGNED = String.raw`^(--[a-z][\w.-]*|[A-Z][A-Z\d_]*)=.*[^=]`

/** Follows `redactCommand`: a word stays only if it is known to be harmless. */
const COMMAND = `(select string_agg(space || case
    when coalesce(option, previous) ~* ${pattern(secretOption)} and (option is not null or word !~ '^--')
      then concat(option || '=', '?')
    when bare ~ ${pattern(harmless)} or (is_first and option is null and bare ~ ${pattern(programName)})
      or (bare ~ ${pattern(plain)} and (coalesce(option, previous) ~ ${pattern(plainOption)} or program ~ ${pattern(plainProgram)})) then word
    else concat(option || '=', array_to_string(regexp_match(bare, ${pattern(urlOrigin)}), ''), substring(word from '^-[A-Za-z]'), '?')
    end, '' order by place)
  from (select *, place = min(place) over (partition by part) as is_first,
      first_value(word) over (partition by part order by place) as program,
      btrim(substr(word, coalesce(length(option) + 2, 1)), $$'"$$) as bare
    from (select place, found[1] as space, found[2] as word, substring(found[2] from ${pattern(ASSIGNED)}) as option,
        lag(found[2]) over (order by place) as previous,
        count(*) filter (where found[2] ~ ${pattern(separator)}) over (order by place rows between unbounded preceding and 1 preceding) as part
      from regexp_matches(whole, ${pattern(WORDS)}, 'g') with ordinality words(found, place)) split) placed)`

const URI = `regexp_replace(regexp_replace(whole, '(://[^:/@]*:).*@', ${pattern('\\1*@')}),
  ${pattern(`([?&](?!${CONNINFO_KEYWORD}=)[^=&]*=)[^&]*`)}, ${pattern('\\1?')}, 'g')`
const PAIR = String.raw`(\w+)(\s*=\s*(?:'(?:[^'\\]|\\.)*'?|(?:[^\s\\]|\\.)*))`
const PAIRS = `(select string_agg(pair[1] || case when pair[1] ~ ${pattern(`^${CONNINFO_KEYWORD}$`)} then pair[2] else '=?' end, ' ')
  from regexp_matches(whole, ${pattern(PAIR)}, 'g') pair)`

/** Returns `shown`, an expression of `whole`, with a checksum if that is not all of `value`. */
const withholding = (value: string, shown: string): string =>
  `(select case when shown = whole then whole
      else coalesce(shown, '?') || '~' || left(encode(sha256(textsend(whole)), 'hex'), ${CHECKSUM_DIGITS}) || '~' end
    from (select whole, ${shown} as shown from (select ${value} as whole offset 0) given offset 0) judged)`

/** The value of the setting `name`. One that the server does not know may be anything. */
export const settingWithheld = (value: string, isUnknown = 'false'): string =>
  withholding(
    value,
    `case when whole ~* '${SWITCH}' or whole = '(disabled)' then whole
      when ${isUnknown} or name ~* '(${SECRET_NAME}|passphrase_command)$' then '?'
      when name ~* '[._](command|cmd|program|script)$' then ${COMMAND}
      when whole ~ '^[a-z+:]+://' then ${URI}
      when name ~* 'conninfo$' or whole ~* 'password *=' then ${PAIRS} else whole end`,
  )

/** An array of `name=value`. Of the settings that a role or a database can have, only an application's hold secrets. */
export const assignmentsWithheld = (array: string): string =>
  `array(select ${withholding('entry', `regexp_replace(whole, '^([^=]*[.][^=]*=).*', ${pattern('\\1?')})`)} from unnest(${array}) entry)`

/** The first characters of a session's `query`. */
export const statementWithheld = (charactersMax: number): string =>
  `case when left(query, ${charactersMax}) collate "C" ~* '${SECRET_STATEMENT}'
    then regexp_replace(left(query, ${charactersMax}), ${pattern(String.raw`('|\$\D).*`)}, '''') else left(query, ${charactersMax}) end`
