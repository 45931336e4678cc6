export default {
  passwords: {
    missing: 'Passwords for {names} are unavailable.',
    enter: 'Enter passwords',
    generated: 'An administrator can reset the passwords that the setup generated.',
    repeatSetup: 'Repeat the setup of {name}…',
    locked:
      'Saved passwords are locked. Clusters and receivers that need a password will not work until you unlock the passwords.',
    unlock: 'Unlock',
    passphrase: 'Passphrase',
    repeat: 'Repeat the passphrase',
    length: 'At least {n} characters.',
    differ: 'The passphrases do not match.',
    set: 'Set a passphrase',
    change: 'Change the passphrase',
    setText: 'Quorate encrypts all saved passwords with this passphrase, and asks for it once at each start.',
    save: 'Save',
    forgot: 'Forgot the passphrase?',
    discards: 'Setting a new passphrase will discard the saved passwords. You will be asked to enter them again.',
    states: { locked: 'Passphrase-protected, locked', unlocked: 'Passphrase-protected' },
  },
}
