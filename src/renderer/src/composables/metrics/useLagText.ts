import { replicationLagText } from '#contract/lag-text'
import { isUnknown, type Measured } from '#core/observation'
import { replicationLagOf, type FollowerLag } from '#core/observe'
import { translate } from '../../ui/i18n'

/** Returns a function that words the highest lag of some followers: "about 12 s (16 MiB)". */
export function useLagText(): (...lags: readonly FollowerLag[]) => Measured<string> {
  return (...lags) => {
    const text = replicationLagText(replicationLagOf(...lags))
    // A line may break before the backlog, but not inside it.
    return isUnknown(text) ? text : translate(text).replace(/ (?=\S+[)）]$)/, '\u00A0')
  }
}
