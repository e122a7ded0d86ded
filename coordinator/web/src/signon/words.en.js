// SPDX-License-Identifier: MIT
export default {
  sign_on: 'Log in with single sign-on',
};
