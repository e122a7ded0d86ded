// SPDX-License-Identifier: MIT
// The application is in the attributes of the page that loads this script.
import 'htmx.org';
