// SPDX-License-Identifier: Apache-2.0
/** The short title of each notification by its name. The build takes them from `message.NAME_title` of the catalogue. */
declare module "titles" {
  const titles: Record<string, string | undefined>;
  export default titles;
}
