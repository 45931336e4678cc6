export default {
  passwords: {
    missing: 'Passwords were lost in the restart: {names}.',
    enter: 'Enter passwords',
    text: 'This system has no secret store. A typed password lasts until Quorate exits; a password file is read at each start.',
  },
}
