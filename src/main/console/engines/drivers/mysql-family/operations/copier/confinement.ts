/** AppArmor confines a program by its path, so a profile of the server also holds for the private one. */
import { t } from '#core/base'
import type { Target } from '#console/operations/repair/hook'
import { fieldsOf, runOnHost } from '#console/operations/repair/host'
import { asOwner } from '#console/operations/repair/shell'
import { HOST_TIMEOUT_MS } from '#console/operations/repair/steps'
import type { Condition } from '#console/operations/verb'

/** Prints the server's profile if it is enforced, and no profile names the folder of the copy. */
const findProfile = (
  target: Target,
): string => String.raw`set -- "$(${asOwner(target, 'is_mount_point || printf "%s\\n%s" "$server" "$home"')})"
server=$(echo "$1" | sed -n 1p); home=$(echo "$1" | sed -n 2p)
[ -n "$home" ] && ! grep -rqsF -- "$home/" /etc/apparmor.d || exit 0
echo "home=$home"
{ as_user root aa-status || aa-status; } 2>/dev/null | sed -n '/profiles are in enforce mode/,/^[0-9]/s/^  *//p' |
  grep -xF -e "$server" -e "$(basename "$server")" | sed 's/^/profile=/'`

export const unconfinedCondition = <Control>(target: Target): Condition<Control> => ({
  code: 'copy-unconfined',
  text: t`AppArmor lets the server access the copy’s directory`,
  command: 'aa-status',
  // A wider rule may allow the folder without naming it.
  canWaive: true,
  timeoutMs: HOST_TIMEOUT_MS,
  async check(context) {
    const { profile, home = '' } = fieldsOf(await runOnHost(context, target, findProfile(target)))
    if (profile === undefined) return null
    const { host } = target.service
    const rules = `"${home}/" r, "${home}/**" rwk,`
    return {
      message: t`On ${host}, AppArmor enforces the profile ${profile}, which does not list ${home}.`,
      advice: t`Add these rules to that profile in /etc/apparmor.d, and load it with apparmor_parser -r: ${rules}`,
    }
  },
})
